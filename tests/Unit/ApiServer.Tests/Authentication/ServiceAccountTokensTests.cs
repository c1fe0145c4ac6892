using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Authentication.ServiceAccounts;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.Core;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Authentication;

public class ServiceAccountTokensTests
{
    private const string Issuer = "https://kubernetes.default.svc";
    private static readonly TokenKey Rsa = NewRsa();
    private readonly FixedTime _time = new(Requests.Now);
    private readonly InMemoryObjects _objects = new InMemoryObjects()
        .With("", "serviceaccounts", """{"metadata":{"name":"web","namespace":"default","uid":"sa-1"}}""")
        .With("", "pods",
            """{"metadata":{"name":"p","namespace":"default","uid":"pod-1"},"spec":{"serviceAccountName":"web","nodeName":"n1","containers":[]}}""")
        .With("", "nodes", """{"metadata":{"name":"n1","uid":"node-1"}}""");

    [Theory]
    [InlineData(3607, Issuer, true, true)]
    [InlineData(3600, Issuer, true, false)]
    [InlineData(3607, "vault", true, false)]
    [InlineData(3607, Issuer, false, false)]
    public async Task Only_the_default_token_of_a_pod_outlasts_its_replacement(int seconds, string audience, bool ofPod, bool outlasts)
    {
        var issued = new TokenIssuer(Rsa, Issuer, [Issuer], TimeSpan.Zero, _time) { ExtendsPodTokens = true }.Issue("default",
            new BoundRef("web", "sa-1"), [audience], TimeSpan.FromSeconds(seconds), c => c with { Pod = ofPod ? new("p", "pod-1") : null });
        var later = new ServiceAccountTokens([Rsa], [Issuer], _objects, new FixedTime(Requests.Now.AddDays(300)));

        Assert.Equal(Requests.Now.AddSeconds(seconds), issued.Expires);
        Assert.Equal(outlasts, (await later.AuthenticateTokenAsync(issued.Token, [audience], default)).User is not null);
    }

    [Theory]
    [InlineData("sa-1", true, true, "system:serviceaccount:default:web")]
    [InlineData("sa-0", true, true, null)]
    [InlineData("sa-1", false, true, null)]
    [InlineData("sa-1", true, false, null)]
    public async Task A_token_of_kube_controller_manager_is_valid_while_its_Secret_has_it(string uid, bool isStored, bool isSigned,
        string? user)
    {
        var token = SignedToken.Write(Requests.Json($$"""
            {"iss":"kubernetes/serviceaccount","kubernetes.io/serviceaccount/namespace":"default","kubernetes.io/serviceaccount/secret.name":"s",
             "kubernetes.io/serviceaccount/service-account.name":"web","kubernetes.io/serviceaccount/service-account.uid":"{{uid}}"}
            """), isSigned ? Rsa : NewEcdsa());
        var stored = Convert.ToBase64String(Encoding.UTF8.GetBytes(isStored ? token : "other"));
        _objects.With("", "secrets", $$"""{"metadata":{"name":"s","namespace":"default"},"data":{"token":"{{stored}}"} }""");
        var tokens = new SecretTokens([Rsa], [Issuer], _objects);

        Assert.Equal(user, (await tokens.AuthenticateTokenAsync(token, [Issuer], default)).User?.Name);
        Assert.Null((await tokens.AuthenticateTokenAsync(token, ["vault"], default)).User);
    }

    [Theory]
    [InlineData(true, "2026-01-01")]
    [InlineData(false, "2026-01-01")]
    [InlineData(true, "")]
    [InlineData(false, "")]
    public async Task A_label_on_its_Secret_disables_a_token(bool isBound, string since)
    {
        var token = isBound ? Issue(Rsa, c => c with { Secret = new("s", "secret-1") }) : SignedToken.Write(Requests.Json("""
            {"iss":"kubernetes/serviceaccount","kubernetes.io/serviceaccount/namespace":"default",
             "kubernetes.io/serviceaccount/secret.name":"s",
             "kubernetes.io/serviceaccount/service-account.name":"web","kubernetes.io/serviceaccount/service-account.uid":"sa-1"}
            """), Rsa);
        _objects.With("", "secrets", $$"""
            {"metadata":{"name":"s","namespace":"default","uid":"secret-1",
                         "labels":{"kubernetes.io/legacy-token-invalid-since":"{{since}}"} },
             "data":{"token":"{{Convert.ToBase64String(Encoding.UTF8.GetBytes(token))}}"} }
            """);

        var result = isBound
            ? await Check(token, Rsa)
            : await new SecretTokens([Rsa], [Issuer], _objects).AuthenticateTokenAsync(token, [Issuer], default);

        Assert.Equal(since.Length == 0, result.User is not null);
    }

    [Theory]
    [InlineData(true, "2024-01-01", "2026-01-01")]
    [InlineData(false, "2024-01-01", "2026-01-01")]
    [InlineData(false, "2026-01-01", "2026-01-01")]
    [InlineData(false, "2026-01-02", "2026-01-02")]
    public async Task The_use_of_a_token_is_recorded_once_a_day_without_waiting(bool isBound, string label, string expected)
    {
        const string LastUsed = "kubernetes.io/legacy-token-last-used";
        var token = isBound ? Issue(Rsa, c => c with { Secret = new("s", "secret-1") }) : SignedToken.Write(Requests.Json("""
            {"iss":"kubernetes/serviceaccount","kubernetes.io/serviceaccount/namespace":"default",
             "kubernetes.io/serviceaccount/secret.name":"s",
             "kubernetes.io/serviceaccount/service-account.name":"web","kubernetes.io/serviceaccount/service-account.uid":"sa-1"}
            """), Rsa);
        _objects.With("", "secrets", $$"""
            {"metadata":{"name":"s","namespace":"default","uid":"secret-1","labels":{"{{LastUsed}}":"{{label}}"} },
             "type":"kubernetes.io/service-account-token","data":{"token":"{{Convert.ToBase64String(Encoding.UTF8.GetBytes(token))}}"} }
            """);
        using var store = new SlowWriter(_objects);
        var use = new SecretTokenUse(_objects, store, _time, Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance);
        ControlPlane.ApiServer.Authentication.ITokenAuthenticator tokens = isBound
            ? new ServiceAccountTokens([Rsa], [Issuer], _objects, _time) { Use = use }
            : new SecretTokens([Rsa], [Issuer], _objects) { Use = use };

        for (var i = 0; i < 3; i++) Assert.NotNull((await tokens.AuthenticateTokenAsync(token, [Issuer], default)).User);
        store.Sync();

        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        while ((await _objects.FindAsync(_objects.Resource("", "secrets"), "default", "s", default))!.Labels[LastUsed] != expected)
            await Task.Delay(5, patience.Token);
        Assert.Equal(label == expected ? 0 : 1, store.Writes.Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_fresh_token_names_its_account_whatever_the_key(bool rsa)
    {
        var key = rsa ? Rsa : NewEcdsa();
        var result = await Check(Issue(key), key);
        Assert.Equal("system:serviceaccount:default:web", result.User!.Name);
        Assert.Equal("sa-1", result.User.Uid);
        Assert.Contains("system:serviceaccounts:default", result.User.Groups);
    }

    [Fact]
    public async Task A_token_is_issued_only_for_the_account_with_the_given_UID() => Assert.Equal(409,
        (await Assert.ThrowsAsync<StatusException>(() => Request("""{"metadata":{"uid":"other"},"spec":{}}"""))).Code);

    [Fact]
    public async Task An_expired_token_is_refused_even_after_it_was_good()
    {
        var token = Issue(Rsa);
        var tokens = Tokens(Rsa);
        Assert.NotNull((await tokens.AuthenticateTokenAsync(token, [Issuer], default)).User);
        _time.Now += TimeSpan.FromHours(2);
        Assert.Equal("service account token has expired", (await tokens.AuthenticateTokenAsync(token, [Issuer], default)).Error);
    }

    [Fact]
    public async Task A_forged_token_is_refused()
    {
        var parts = Issue(Rsa).Split('.');
        var claims = Encoding.UTF8.GetString(Base64Url.DecodeFromChars(parts[1])).Replace("default:web", "kube-system:admin",
            StringComparison.Ordinal);
        var forged = $"{parts[0]}.{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(claims))}.{parts[2]}";
        Assert.Equal("service account token has an invalid signature", (await Check(forged, Rsa)).Error);
        Assert.Equal("service account token has an invalid signature", (await Check(Issue(NewRsa()), Rsa)).Error);
        Assert.Equal("service account token has an invalid signature", (await Check(Issue(Rsa) + "x", Rsa)).Error);
        Assert.Equal("service account token has an invalid signature", (await Check(Issue(Rsa) + "=!", Rsa)).Error);
        Assert.Equal("service account token has an invalid signature", (await Check(Issue(Rsa) + "==", Rsa)).Error);
        Assert.Equal("service account token has an invalid signature", (await Check(Issue(Rsa) + " ", Rsa)).Error);
        var unsigned = $"{Base64Url.EncodeToString("""{"alg":"none"}"""u8)}.{parts[1]}.";
        Assert.Equal("service account token has an invalid signature", (await Check(unsigned, Rsa)).Error);
    }

    [Theory]
    [InlineData("""{"iss":"https://kubernetes.default.svc","iss":"x"}""")]
    [InlineData("""{"iss":"\ud800"}""")]
    [InlineData("""{"iss":["https://kubernetes.default.svc"]}""")]
    public async Task Claims_that_are_no_claims_identify_nobody(string claims)
    {
        var token = $"{Base64Url.EncodeToString("""{"alg":"RS256"}"""u8)}.{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(claims))}.AAAA";
        Assert.Null((await Check(token, Rsa)).User);
    }

    [Fact]
    public async Task A_token_for_someone_else_is_refused_and_one_of_another_issuer_is_not_ours()
    {
        Assert.Equal("token audiences are invalid for the target audiences",
            (await Tokens(Rsa).AuthenticateTokenAsync(Issue(Rsa), ["vault"], default)).Error);
        var other = await new ServiceAccountTokens([Rsa], ["https://other"], _objects, _time).AuthenticateTokenAsync(Issue(Rsa), [Issuer],
            default);
        Assert.Null(other.User);
        Assert.Null(other.Error);
    }

    [Fact]
    public async Task A_revoked_token_does_not_cause_a_read_of_the_store()
    {
        Assert.Contains("has been deleted", (await Check(Issue(Rsa, c => c with { Pod = new BoundRef("gone", "pod-0") }), Rsa)).Error,
            StringComparison.Ordinal);
        Assert.Equal(0, _objects.FreshReads);
    }

    [Fact]
    public async Task A_token_dies_with_its_account_or_pod()
    {
        var token = Issue(Rsa, c => c with { Pod = new BoundRef("p", "pod-1") });
        Assert.NotNull((await Check(token, Rsa)).User);
        _objects.Without("", "pods", "default", "p");
        Assert.Contains("has been deleted", (await Check(token, Rsa)).Error, StringComparison.Ordinal);
        _objects.With("", "pods", """{"metadata":{"name":"p","namespace":"default","uid":"pod-2"},"spec":{"containers":[]}}""");
        Assert.Contains("has another UID", (await Check(token, Rsa)).Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("pods", "p", "pod-1")]
    [InlineData("serviceaccounts", "web", "sa-1")]
    public async Task A_finalizer_keeps_a_token_valid_for_a_minute_only(string resource, string name, string uid)
    {
        var token = Issue(Rsa, c => c with { Pod = new BoundRef("p", "pod-1") });
        _objects.With("", resource,
            $$$"""{"metadata":{"name":"{{{name}}}","namespace":"default","uid":"{{{uid}}}","deletionTimestamp":"2026-01-01T00:00:30Z"}}""");
        _time.Now += TimeSpan.FromSeconds(90);
        Assert.NotNull((await Check(token, Rsa)).User);
        _time.Now += TimeSpan.FromSeconds(1);
        Assert.Contains("has been deleted", (await Check(token, Rsa)).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Requesting_binds_to_pod_and_node_and_names_them_on_use()
    {
        var answer =
            await Request(
                """{"spec":{"audiences":["https://kubernetes.default.svc"],"expirationSeconds":3600,"boundObjectRef":{"kind":"Pod","apiVersion":"v1","name":"p","uid":"pod-1"}}}""");
        Assert.Equal(201, answer.StatusCode);
        Assert.Equal("2026-01-01T01:00:00Z", (string)answer.Body!.Document["status"]!["expirationTimestamp"]!);
        var user = (await Check((string)answer.Body.Document["status"]!["token"]!, Rsa)).User!;
        Assert.Equal(["n1"], user.Extra["authentication.kubernetes.io/node-name"]);
        Assert.Equal(["pod-1"], user.Extra["authentication.kubernetes.io/pod-uid"]);
    }

    [Theory]
    [InlineData("""{"spec":{"audiences":[],"expirationSeconds":60}}""",
        "spec.expirationSeconds: Invalid value: 60: may not specify a duration less than 10 minutes")]
    [InlineData("""{"spec":{"audiences":[],"boundObjectRef":{"kind":"Pod","apiVersion":"v1","name":"q"}}}""", "pods \"q\" not found")]
    [InlineData("""{"spec":{"audiences":[],"boundObjectRef":{"kind":"Pod","apiVersion":"v1","name":"p","uid":"x"}}}""",
        "The object might have been deleted and then recreated")]
    [InlineData("""{"spec":{"audiences":[],"boundObjectRef":{"kind":"Job","apiVersion":"batch/v1","name":"p"}}}""",
        "cannot bind token to object of type")]
    public async Task A_bad_request_is_refused(string body, string words) =>
        Assert.Contains(words, (await Assert.ThrowsAsync<StatusException>(() => Request(body))).Message, StringComparison.Ordinal);

    [Fact]
    public async Task The_answer_has_the_shortened_lifetime()
    {
        var answer = await Request("""{"spec":{"expirationSeconds":100000}}""", longest: TimeSpan.FromHours(2));

        Assert.Equal("7200", answer.Body!.Document["spec"]!["expirationSeconds"]!.ToJsonString());
    }

    [Fact]
    public void A_key_file_may_contain_certificates_and_other_blocks()
    {
        using var files = new TestFiles();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate =
            new CertificateRequest("CN=a", key, HashAlgorithmName.SHA256).CreateSelfSigned(Requests.Now, Requests.Now.AddDays(1));
        string path = files.Write("sa.pem", string.Join('\n', certificate.ExportCertificatePem(),
            PemEncoding.WriteString("EC PARAMETERS", Convert.FromHexString("06082A8648CE3D030107")), key.ExportECPrivateKeyPem()));

        byte[] signature = TokenKey.PrivateFromFile(path).Sign("text"u8);

        Assert.Equal([true, true], TokenKey.FromFile(path).Select(k => k.Verify("text"u8, signature)));
    }

    [Theory]
    [InlineData("system:kube-controller-manager", "Secret", "02")]
    [InlineData("system:kube-controller-manager", "Pod", "01")]
    [InlineData("alice", "Secret", "01")]
    public async Task Only_the_token_that_is_stored_in_a_Secret_outlasts_the_maximum(string user, string kind, string hour)
    {
        _objects.With("", "secrets", """{"metadata":{"name":"p","namespace":"default","uid":"secret-1"}}""");
        var body = $$"""{"spec":{"expirationSeconds":7200,"boundObjectRef":{"kind":"{{kind}}","apiVersion":"v1","name":"p"} } }""";
        var answer = await Request(body, user, TimeSpan.FromHours(1));
        Assert.Equal($"2026-01-01T{hour}:00:00Z", (string)answer.Body!.Document["status"]!["expirationTimestamp"]!);
    }

    [Fact]
    public async Task A_token_for_another_audience_does_not_outlast_the_maximum()
    {
        _objects.With("", "secrets", """{"metadata":{"name":"p","namespace":"default","uid":"secret-1"}}""");
        var body = $$"""
            {"spec":{"audiences":["{{Issuer}}","vault"],"expirationSeconds":7200,
            "boundObjectRef":{"kind":"Secret","apiVersion":"v1","name":"p"} } }
            """;
        var answer = await Request(body, "system:kube-controller-manager", TimeSpan.FromHours(1));
        Assert.Equal("2026-01-01T01:00:00Z", (string)answer.Body!.Document["status"]!["expirationTimestamp"]!);
    }

    private static TokenKey NewRsa()
    {
        using var rsa = RSA.Create(2048);
        return TokenKey.FromPem(rsa.ExportPkcs8PrivateKeyPem());
    }

    private static TokenKey NewEcdsa()
    {
        using var ecdsa = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return TokenKey.FromPem(ecdsa.ExportPkcs8PrivateKeyPem());
    }

    private string Issue(TokenKey key, Func<TokenClaims, TokenClaims>? fill = null) =>
        new TokenIssuer(key, Issuer, [Issuer], TimeSpan.Zero, _time).Issue("default", new BoundRef("web", "sa-1"), [],
            TimeSpan.FromHours(1), fill).Token;

    private ServiceAccountTokens Tokens(TokenKey key) => new([key], [Issuer], _objects, _time);

    private async Task<ControlPlane.ApiServer.Authentication.TokenResult> Check(string token, TokenKey key) =>
        await Tokens(key).AuthenticateTokenAsync(token, [Issuer], default);

    private async Task<SubresourceResult> Request(string body, string user = "alice", TimeSpan longest = default)
    {
        var context = Requests.Context(
            _objects, "", "serviceaccounts", name: "web", user: Requests.User(user), subresource: "token",
            services: s => s.AddSingleton(new TokenIssuer(Rsa, Issuer, [Issuer], longest, _time)));
        var request = new SubresourceRequest(context, context.Resource, context.Resource.Subresource("token")!, new DefaultHttpContext(),
            new ApiObject(Requests.Json(body)));
        return await new TokenRequestHandler().HandleAsync(request, default);
    }
}
