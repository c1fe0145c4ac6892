using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.Authentication.Jwt;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ApiServer.Tests.Authentication;

public sealed class JwtTests : IAsyncLifetime
{
    private const string BySubject = "claimMappings: {username: {claim: sub, prefix: 'oidc:'}, groups: {claim: groups, prefix: 'g:'}}";

    private readonly TestFiles _files = new();
    private ExternalServer _issuer = null!;
    private (string Id, ECDsa Key) _key = NewKey("one");

    public async ValueTask InitializeAsync()
    {
        _issuer = await ExternalServer.StartAsync();
        _issuer.Answer = path => path == "/keys" ? KeySet() : $$"""{"issuer":"{{_issuer.Url}}","jwks_uri":"{{_issuer.Url}}/keys"}""";
    }

    public async ValueTask DisposeAsync()
    {
        await _issuer.DisposeAsync();
        _files.Dispose();
    }

    [Theory]
    [InlineData("{}", null)]
    [InlineData("""{"aud":["other","cluster"],"groups":"dev"}""", null)]
    [InlineData("""{"aud":"other"}""", "another audience")]
    [InlineData("""{"aud":null}""", "another audience")]
    [InlineData("""{"exp":1}""", "expired")]
    [InlineData("""{"exp":null}""", "no expiry")]
    [InlineData("""{"exp":"99999999999"}""", "no expiry")]
    [InlineData("""{"nbf":99999999999}""", "not valid yet")]
    [InlineData("""{"sub":""}""", "empty username")]
    [InlineData("""{"sub":7}""", "username: the value is missing or is not a string")]
    [InlineData("""{"groups":[1]}""", "groups: the value is missing or is not a string")]
    public async Task The_claims_decide(string claims, string? error)
    {
        TokenResult result = await AskAsync(Load(BySubject), Token(claims));

        if (error is null) Assert.Equal(("oidc:ann", "g:dev"), (result.User?.Name, result.User?.Groups.Single()));
        else AssertRefused(result, error);
    }

    [Fact]
    public async Task The_keys_arrive_through_a_slow_link_from_an_issuer_that_takes_long()
    {
        SlowLink link = _issuer.UseSlowLink();
        Func<string, string?> answer = _issuer.Answer;
        _issuer.Answer = path =>
        {
            _files.Time.Advance(TimeSpan.FromSeconds(20));
            return answer(path);
        };

        Assert.Equal("oidc:ann", (await AskAsync(Load(BySubject), Token())).User?.Name);
        Assert.NotEqual(0, link.SplitReplies);
    }

    [Fact]
    public async Task Forged_tokens_are_refused()
    {
        AuthenticationFile file = Load(BySubject);
        string[] parts = Token().Split('.');
        string symmetric = $"{Encode("""{"alg":"HS256","kid":"one"}""")}.{parts[1]}";
        string[] forged =
        [
            $"{parts[0]}.{Token("""{"sub":"root"}""").Split('.')[1]}.{parts[2]}", $"{parts[0]}.{parts[1]}.",
            $"{Encode("""{"alg":"none"}""")}.{parts[1]}.", $"{Encode("""{"alg":"RS256","kid":"one"}""")}.{parts[1]}.{parts[2]}",
            $"{symmetric}.{Base64Url.EncodeToString(HMACSHA256.HashData(_key.Key.ExportSubjectPublicKeyInfo(), Encoding.ASCII.GetBytes(symmetric)))}",
            Token(key: NewKey("one")), Token(key: NewKey("")), $"{parts[0]}.{parts[1]}.%%",
        ];

        foreach (string token in forged) AssertRefused(await AskAsync(file, token), "sign");
        Assert.Equal((null, null),
            await AskAsync(file, Token("""{"iss":"https://other"}""")) is var other ? (other.User, other.Error) : default);
    }

    [Fact]
    public async Task Keys_are_fetched_rarely_and_kept_while_the_issuer_fails()
    {
        AuthenticationFile file = Load(BySubject);
        string old = Token();
        Assert.NotNull((await AskAsync(file, old)).User);
        _key = NewKey("two");
        for (int i = 0; i < 5; i++) AssertRefused(await AskAsync(file, Token()), "no such key");
        Assert.Equal(2, _issuer.Requests.Count);

        _files.Time.Advance(TimeSpan.FromMinutes(11));
        AssertRefused(await AskAsync(file, old), "no such key");
        _issuer.Answer = _ => null;
        _files.Time.Advance(TimeSpan.FromMinutes(11));
        Assert.NotNull((await AskAsync(file, Token())).User);
    }

    [Theory]
    [InlineData("""{"issuer":"https://other","jwks_uri":"URL/keys"}""", "names another issuer")]
    [InlineData("""{"issuer":"URL","jwks_uri":"http://127.0.0.1/keys"}""", "not an https URL")]
    [InlineData("<html>", "not valid")]
    public async Task The_discovery_document_is_checked(string document, string error)
    {
        _issuer.Answer = path => path == "/keys" ? KeySet() : document.Replace("URL", _issuer.Url, StringComparison.Ordinal);

        AssertRefused(await AskAsync(Load(BySubject), Token()), error);
    }

    [Fact]
    public async Task Expressions_map_and_validate()
    {
        AuthenticationFile file = Load("""
            claimValidationRules: [{claim: hd, requiredValue: example.com},
              {expression: 'claims.?admin.orValue(false) == false', message: no admins}],
            claimMappings: {username: {expression: 'claims.sub + "@" + claims.hd'}, groups: {expression: 'claims.roles.split(",")'},
              uid: {claim: sub}, extra: [{key: example.com/tenant, valueExpression: 'claims.?tenant.orValue("")'}]},
            userValidationRules: [{expression: 'user.groups.all(g, !g.startsWith("system:"))', message: reserved}]
            """.ReplaceLineEndings(" "));

        UserInfo user = (await AskAsync(file, Token("""{"hd":"example.com","roles":"a,b","tenant":"t","jti":"7"}"""))).User!;

        Assert.Equal(
            """{"name":"ann@example.com","uid":"ann","groups":["a","b"],"extra":{"example.com/tenant":["t"],"authentication.kubernetes.io/credential-id":["JTI=7"]}}""",
            user.ToDocument("name").ToJsonString());
        AssertRefused(await AskAsync(file, Token("""{"roles":"a"}""")), "required claim hd");
        AssertRefused(await AskAsync(file, Token("""{"hd":"example.com","roles":"a","admin":true}""")), "no admins");
        AssertRefused(await AskAsync(file, Token("""{"hd":"example.com"}""")), "no such key: roles");
        AssertRefused(await AskAsync(file, Token("""{"hd":"example.com","roles":"a,system:masters"}""")), "reserved");
    }

    [Fact]
    public async Task Flags_describe_one_issuer()
    {
        var flags =
            new OidcOptions { IssuerUrl = _issuer.Url, ClientId = "cluster", CaFile = _files.Write("ca.crt", ExternalServer.Authority) };
        AuthenticationFile With(OidcOptions oidc) =>
            new(new AuthenticationOptions { Oidc = oidc, ApiAudiences = ["api"] }, _files.Instruments);

        AssertRefused(await AskAsync(With(flags), Token()), "unsupported algorithm");
        flags = flags with { SigningAlgorithms = ["ES256"] };
        Assert.Equal($"{_issuer.Url}#ann", (await AskAsync(With(flags), Token())).User?.Name);
        AssertRefused(await With(flags).Tokens!.AuthenticateTokenAsync(Token(), ["vault"], default), "audiences are invalid");
        AssertRefused(await AskAsync(With(flags with { CaFile = "" }), Token()), "failed to verify certificate");
        AuthenticationFile byEmail = With(flags with { UsernameClaim = "email" });
        Assert.Equal("a@b", (await AskAsync(byEmail, Token("""{"email":"a@b","email_verified":true}"""))).User?.Name);
        AssertRefused(await AskAsync(byEmail, Token("""{"email":"a@b","email_verified":"true"}""")), "email not verified");
    }

    [Theory]
    [InlineData("claimMappings: {}", "username: exactly one of claim and expression")]
    [InlineData("claimMappings: {username: {claim: sub}}", "username.prefix: is required with claim")]
    [InlineData("claimMappings: {username: {expression: '1'}}", "must evaluate to string")]
    [InlineData("claimMappings: {username: {expression: claims.email}}", "claims.email_verified must be used")]
    [InlineData("claimMappings: {username: {expression: claims.sub}, extra: [{key: a.kubernetes.io/b, valueExpression: claims.b}]}", "reserved")]
    [InlineData(BySubject + ", userValidationRules: [{expression: user.name == ''}]", "compilation failed")]
    [InlineData(BySubject + ", claimValidationRules: [{claim: a, expression: 'true'}]", "either claim and requiredValue")]
    [InlineData(BySubject + ", claimValidationRule: []", "unknown or unsupported field \"jwt[0].claimValidationRule\"")]
    public void Mistakes_are_named(string settings, string expected) =>
        Assert.Contains(expected, Assert.Throws<ConfigurationException>(() => Load(settings)).Message, StringComparison.Ordinal);

    [Fact]
    public async Task Issuers_are_reloaded_and_anonymous_paths_are_not()
    {
        const string Anonymous = "anonymous: {enabled: true, conditions: [{path: /livez}]}";
        AuthenticationFile file = Load(BySubject, Anonymous);

        Write("claimMappings: {username: {claim: sub, prefix: 'new:'}}", Anonymous);
        Assert.Equal("new:ann", (await AskAsync(file, Token())).User?.Name);
        Write(BySubject, "anonymous: {enabled: true}");
        Assert.Equal("new:ann", (await AskAsync(file, Token())).User?.Name);
        Assert.Equal(["/livez"], new[] { "/livez", "/livez/ping", "/readyz", "/api" }.Where(p => file.AllowsAnonymous(p)));
    }

    [Fact]
    public async Task A_reload_keeps_the_keys_of_an_issuer_that_is_down()
    {
        AuthenticationFile file = Load(BySubject);
        await AskAsync(file, Token());
        _issuer.Answer = _ => "down";

        Write("claimMappings: {username: {claim: sub, prefix: 'new:'}}", "");

        Assert.Equal("new:ann", (await AskAsync(file, Token())).User?.Name);
    }

    private static void AssertRefused(TokenResult result, string error)
    {
        Assert.Null(result.User);
        Assert.Contains(error, result.Error, StringComparison.Ordinal);
    }

    private static ValueTask<TokenResult> AskAsync(AuthenticationFile file, string token) =>
        file.Tokens!.AuthenticateTokenAsync(token, [], default);

    private static (string, ECDsa) NewKey(string id) => (id, ECDsa.Create(ECCurve.NamedCurves.nistP256));

    private static string Encode(string json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json));

    private string KeySet()
    {
        ECPoint point = _key.Key.ExportParameters(false).Q;
        return $$"""{"keys":[{"kty":"EC","crv":"P-256","kid":"{{_key.Id}}","x":"{{Base64Url.EncodeToString(point.X)}}","y":"{{Base64Url.EncodeToString(point.Y)}}"}]}""";
    }

    /// <param name="changes">Claims that replace those of a valid token; null removes one.</param>
    private string Token(string changes = "{}", (string Id, ECDsa Key)? key = null)
    {
        var claims = Requests.Json($$"""{"iss":"{{_issuer.Url}}","aud":"cluster","sub":"ann","groups":["dev"],"exp":9999999999}""");
        foreach (var (name, value) in Requests.Json(changes))
        {
            if (value is null) claims.Remove(name);
            else claims[name] = value.DeepClone();
        }

        var (id, signer) = key ?? _key;
        string signed = $"{Encode(new JsonObject { ["alg"] = "ES256", ["kid"] = id }.ToJsonString())}.{Encode(claims.ToJsonString())}";
        return $"{signed}.{Base64Url.EncodeToString(signer.SignData(Encoding.ASCII.GetBytes(signed), HashAlgorithmName.SHA256))}";
    }

    private string Write(string settings, string more) => _files.Write("authentication.yaml", $$"""
        apiVersion: apiserver.config.k8s.io/v1
        kind: AuthenticationConfiguration
        jwt: [{issuer: {url: "{{_issuer.Url}}", audiences: [cluster], certificateAuthority: {{JsonValue.Create(ExternalServer.Authority).ToJsonString()}} }, {{settings}} }]
        {{more}}
        """);

    private AuthenticationFile Load(string settings, string more = "") =>
        new(new AuthenticationOptions { ConfigFile = Write(settings, more) }, _files.Instruments);
}
