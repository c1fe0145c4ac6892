using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Authentication;
using MiniKube.Machinery.Api.Types.Authorization;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Lets clients with a token read what monitoring needs. The API server says whose token it is, and whether that user may
/// <c>get</c> the subresource of the node that stands for the path. Logs and sessions are not open to tokens.</summary>
public sealed class TokenAccess(KubeClient client, string node, TimeProvider time)
{
    private const string Scheme = "Bearer ";
    private const int MaxRemembered = 100;
    private const int MaxConcurrentReviews = 4;
    private static readonly TimeSpan RememberedFor = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, (int Code, DateTimeOffset Until)> _verdicts = new(StringComparer.Ordinal);
    private int _reviews;

    /// <returns>200, or the code of the refusal.</returns>
    public async ValueTask<int> CheckAsync(HttpContext http)
    {
        var header = http.Request.Headers.Authorization.ToString();
        if (Subresources(http.Request) is not { } subresources || !header.StartsWith(Scheme, StringComparison.Ordinal))
            return StatusCodes.Status401Unauthorized;
        var key = subresources[0] + Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(header)));
        (int Code, DateTimeOffset Until) known;
        lock (_gate) known = _verdicts.GetValueOrDefault(key);
        if (known.Until > time.GetUtcNow()) return known.Code;

        // Anybody can send tokens, so some reviews are reserved for those that were accepted before.
        if (Interlocked.Increment(ref _reviews) > (known.Code == StatusCodes.Status200OK ? 2 : 1) * MaxConcurrentReviews)
        {
            Interlocked.Decrement(ref _reviews);
            return StatusCodes.Status429TooManyRequests;
        }
        try
        {
            return Remember(key, await ReviewAsync(header[Scheme.Length..], subresources, http.RequestAborted));
        }
        catch (Exception e) when (e is HttpRequestException or IOException or StatusException)
        {
            return StatusCodes.Status503ServiceUnavailable;
        }
        finally
        {
            Interlocked.Decrement(ref _reviews);
        }
    }

    private static string[]? Subresources(HttpRequest request) =>
        !HttpMethods.IsGet(request.Method) ? null : request.Path.Value?.Split('/').ElementAtOrDefault(1) switch
        {
            "metrics" => ["metrics"],
            "stats" => ["stats"],
            "pods" or "runningpods" => ["pods", "proxy"],
            "healthz" => ["healthz", "proxy"],
            "configz" => ["configz", "proxy"],
            _ => null,
        };

    private int Remember(string key, int code)
    {
        lock (_gate)
        {
            if (_verdicts.Count >= MaxRemembered)
                _verdicts.Remove(_verdicts.MinBy(v => (v.Value.Code == StatusCodes.Status200OK, v.Value.Until)).Key);
            _verdicts[key] = (code, time.GetUtcNow() + RememberedFor);
        }
        return code;
    }

    private async Task<int> ReviewAsync(string token, string[] subresources, CancellationToken cancellationToken)
    {
        var identity = await client.Resource<TokenReview>().CreateAsync(new TokenReview
        {
            ApiVersion = "authentication.k8s.io/v1",
            Kind = "TokenReview",
            Spec = new TokenReviewSpec { Token = token },
        }, cancellationToken);
        if (identity.Status is not { Authenticated: true, User: { } user }) return StatusCodes.Status401Unauthorized;
        foreach (var subresource in subresources)
        {
            if (await MayGetAsync(user, subresource, cancellationToken)) return StatusCodes.Status200OK;
        }
        return StatusCodes.Status403Forbidden;
    }

    private async Task<bool> MayGetAsync(UserInfo user, string subresource, CancellationToken cancellationToken)
    {
        var access = await client.Resource<SubjectAccessReview>().CreateAsync(new SubjectAccessReview
        {
            ApiVersion = "authorization.k8s.io/v1",
            Kind = "SubjectAccessReview",
            Spec = new SubjectAccessReviewSpec
            {
                User = user.Username,
                Uid = user.Uid,
                Groups = user.Groups,
                Extra = user.Extra,
                ResourceAttributes =
                    new ResourceAttributes { Verb = "get", Version = "v1", Resource = "nodes", Subresource = subresource, Name = node },
            },
        }, cancellationToken);
        return access.Status?.Allowed == true;
    }
}
