// A real OpenID provider for the tests. After each start, it has new keys under the old ids. The environment sets PORT,
// AUDIENCE and REDIRECT_URI. Users log in as any account with any email. It is verified unless it begins with
// "unverified".
import { generateKeyPairSync, randomBytes } from "node:crypto";
import { createServer } from "node:http";

import Provider from "oidc-provider";

const { PORT, AUDIENCE, REDIRECT_URI } = process.env;
const SCOPES = "self freebusy:read users:read";
const KINDS = {
  RS256: ["rsa", { modulusLength: 2048 }],
  ES256: ["ec", { namedCurve: "P-256" }],
  EdDSA: ["ed25519"],
};

const jwks = {
  keys: Object.entries(KINDS).map(([alg, kind]) => ({
    ...generateKeyPairSync(...kind).privateKey.export({ format: "jwk" }),
    kid: alg,
    use: "sig",
    alg,
  })),
};

const emails = new Map();
const describe = (sub) => {
  const email = emails.get(sub);
  return { sub, email, email_verified: !email.startsWith("unverified") };
};

const provider = new Provider(`http://127.0.0.1:${PORT}`, {
  jwks,
  cookies: { keys: [randomBytes(32).toString("hex")] },
  clients: [
    {
      client_id: "w2meet",
      token_endpoint_auth_method: "none",
      redirect_uris: [REDIRECT_URI],
      grant_types: ["authorization_code"],
      response_types: ["code"],
    },
    // A program for each algorithm.
    ...Object.keys(KINDS).map((alg) => ({
      client_id: `program-${alg}`,
      client_secret: "secret",
      redirect_uris: [],
      grant_types: ["client_credentials"],
      response_types: [],
    })),
  ],
  claims: { email: ["email", "email_verified"] },
  conformIdTokenClaims: false, // include the email in the ID token
  scopes: ["openid", ...SCOPES.split(" ")],
  features: {
    devInteractions: { enabled: false },
    clientCredentials: { enabled: true },
    resourceIndicators: {
      enabled: true,
      getResourceServerInfo: (ctx, resource, client) => ({
        scope: SCOPES,
        audience: AUDIENCE,
        accessTokenFormat: "jwt",
        accessTokenTTL: 600,
        jwt: { sign: { alg: client.clientId.split("-")[1] ?? "RS256" } },
      }),
    },
  },
  extraTokenClaims: (ctx, token) => (token.accountId ? describe(token.accountId) : undefined),
  findAccount: (ctx, id) => ({ accountId: id, claims: () => describe(id) }),
  interactions: { url: (ctx, interaction) => `/interaction/${interaction.uid}` },
  // Grant consent without asking.
  async loadExistingGrant(ctx) {
    const { client, session, params } = ctx.oidc;
    const grant = new provider.Grant({ clientId: client.clientId, accountId: session.accountId });
    grant.addOIDCScope(params.scope);
    grant.addResourceScope(AUDIENCE, params.scope);
    await grant.save();
    return grant;
  },
  ttl: { AccessToken: 600, AuthorizationCode: 60, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
});

const answer = provider.callback();

createServer(async (request, response) => {
  if (!request.url.startsWith("/interaction/")) {
    answer(request, response);
  } else if (request.method === "POST") {
    const form = new URLSearchParams((await request.toArray()).join(""));
    const accountId = form.get("account") || form.get("login");
    emails.set(accountId, form.get("login"));
    const result = form.has("cancel") ? { error: "access_denied" } : { login: { accountId } };
    await provider.interactionFinished(request, response, result);
  } else {
    response.setHeader("Content-Type", "text/html; charset=utf-8");
    response.end(`<!doctype html><title>Provider</title><form method="post">
      <label>Email <input name="login" autofocus></label> <label>Account <input name="account"></label>
      <button>Log in</button> <button name="cancel">Cancel</button></form>`);
  }
}).listen(Number(PORT), "127.0.0.1");
