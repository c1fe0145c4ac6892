using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.Authentication.ServiceAccounts;
using MiniKube.Fuzzing.Tests.Engine;

namespace MiniKube.Fuzzing.Tests.Surfaces;

/// <summary>
/// Bearer tokens. Three lines stand for a JSON Web Token: <c>signed</c> or something else, the header, the claims; anything else is a token
/// as it is.
/// </summary>
internal sealed class Tokens : ISurface
{
    private const string Issuer = "https://kubernetes.default.svc";
    private static readonly FixedTime Time = new(Requests.Now);
    private readonly TokenKey _key;
    private readonly TokenAuthenticatorChain _chain;

    public Tokens()
    {
        using var ecdsa = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        _key = TokenKey.FromPem(ecdsa.ExportPkcs8PrivateKeyPem());
        var objects = new InMemoryObjects()
            .With("", "serviceaccounts", """{"metadata":{"name":"web","namespace":"default","uid":"sa-1"}}""")
            .With("", "secrets",
                """{"metadata":{"name":"bootstrap-token-abcdef","namespace":"kube-system"},"type":"bootstrap.kubernetes.io/token","data":{"token-id":"YWJjZGVm","token-secret":"MDEyMzQ1Njc4OWFiY2RlZg==","usage-bootstrap-authentication":"dHJ1ZQ=="}}""");
        _chain = new TokenAuthenticatorChain([new StaticTokens("secret,ann,1,\"a,b\"", [Issuer]),
            new ServiceAccountTokens([_key], [Issuer], objects, Time), new BootstrapTokens(objects, [Issuer], Time)]);
        var issued = new TokenIssuer(_key, Issuer, [Issuer], TimeSpan.Zero, Time).Issue("default", new BoundRef("web", "sa-1"), [],
            TimeSpan.FromHours(1), null).Token;
        var (header, claims) = (Part(issued, 0), Part(issued, 1));
        Corpus = [Encoding.UTF8.GetBytes(issued), Encoding.UTF8.GetBytes($"signed\n{header}\n{claims}"),
            Encoding.UTF8.GetBytes($"forged\n{header}\n{claims}"), "secret"u8.ToArray(), "abcdef.0123456789abcdef"u8.ToArray()];
    }

    public IReadOnlyList<byte[]> Corpus { get; }

    public IReadOnlyList<string> Words { get; } =
        ["\"alg\":\"none\",", "\"alg\":\"ES256\",", "\"iss\":\"" + Issuer + "\",", "\"aud\":[],", "\"exp\":1e400,", "\"exp\":null,",
            "\"sub\":\"system:serviceaccount:a:b\",", "\"kubernetes.io\":{\"pod\":{}},", "\"kid\":[],", ".", "..", "=", "signed\n"];

    public async ValueTask<string> TakeAsync(byte[] input)
    {
        var result = await _chain.AuthenticateTokenAsync(Token(Encoding.UTF8.GetString(input)), [Issuer], default);
        return result.User is not null ? "known" : Refusal.Of(result.Error ?? "unknown");
    }

    private string Token(string text)
    {
        if (text.Split('\n') is not [var how, var header, .. var claims] || claims.Length == 0) return text;
        var unsigned = $"{Encode(header)}.{Encode(string.Join('\n', claims))}";
        return $"{unsigned}.{(how == "signed" ? Base64Url.EncodeToString(_key.Sign(Encoding.ASCII.GetBytes(unsigned))) : "AAAA")}";
    }

    private static string Encode(string text) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(text));

    private static string Part(string token, int index) => Encoding.UTF8.GetString(Base64Url.DecodeFromChars(token.Split('.')[index]));
}
