using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Authentication;
using MiniKube.Machinery.Api.Types.Authorization;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Asks the API server whether the user of a certificate or token has the permission on this node that a request needs.</summary>
public sealed class AccessReviews(KubeClient client, string node, TimeProvider time)
{
    private const string Scheme = "Bearer ";
    private const int MaxRemembered = 100;
    private const int MaxConcurrentReviews = 4;
    private static readonly TimeSpan RememberedFor = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, (int Code, DateTimeOffset Until)> _verdicts = new(StringComparer.Ordinal);
    private int _reviews;

    /// <param name="certificate">Must have been verified. Without one, the request's token is used.</param>
    /// <returns>200, or the code of the refusal.</returns>
    public async ValueTask<int> CheckAsync(HttpContext http, X509Certificate2? certificate)
    {
        var header = http.Request.Headers.Authorization.ToString();
        if (certificate is null && !header.StartsWith(Scheme, StringComparison.Ordinal)) return StatusCodes.Status401Unauthorized;
        var (verb, subresources) = KubeletAuthorization.PermissionFor(http.Request);
        var credential = SHA256.HashData(certificate?.RawData ?? Encoding.UTF8.GetBytes(header));
        var key = $"{verb} {subresources[0]} {Convert.ToHexString(credential)}";
        (int Code, DateTimeOffset Until) known;
        lock (_gate) known = _verdicts.GetValueOrDefault(key);
        if (known.Until > time.GetSteadyNow()) return known.Code;

        // Anybody can send tokens, so some reviews are reserved for those that were accepted before.
        if (Interlocked.Increment(ref _reviews) > (known.Code == StatusCodes.Status200OK ? 2 : 1) * MaxConcurrentReviews)
        {
            Interlocked.Decrement(ref _reviews);
            return StatusCodes.Status429TooManyRequests;
        }
        try
        {
            var user = certificate is null ? await UserOfAsync(header[Scheme.Length..], http.RequestAborted) : UserOf(certificate);
            return Remember(key, await ReviewAsync(user, verb, subresources, http.RequestAborted));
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

    private int Remember(string key, int code)
    {
        lock (_gate)
        {
            if (_verdicts.Count >= MaxRemembered)
                _verdicts.Remove(_verdicts.MinBy(v => (v.Value.Code == StatusCodes.Status200OK, v.Value.Until)).Key);
            _verdicts[key] = (code, time.GetSteadyNow() + RememberedFor);
        }
        return code;
    }

    private static UserInfo? UserOf(X509Certificate2 certificate)
    {
        if (CertificateSubject.Of(certificate) is not { User.Length: > 0 } subject) return null;
        var id = $"X509SHA256={Convert.ToHexStringLower(SHA256.HashData(certificate.RawData))}";
        return new UserInfo
        {
            Username = subject.User,
            Groups = [.. subject.Groups, "system:authenticated"],
            Extra = new Dictionary<string, IReadOnlyList<string>> { ["authentication.kubernetes.io/credential-id"] = [id] },
        };
    }

    private async Task<UserInfo?> UserOfAsync(string token, CancellationToken cancellationToken)
    {
        var identity = await client.Resource<TokenReview>().CreateAsync(new TokenReview
        {
            ApiVersion = "authentication.k8s.io/v1",
            Kind = "TokenReview",
            Spec = new TokenReviewSpec { Token = token },
        }, cancellationToken);
        return identity.Status is { Authenticated: true } status ? status.User : null;
    }

    private async Task<int> ReviewAsync(UserInfo? user, string verb, string[] subresources, CancellationToken cancellationToken)
    {
        if (user is null) return StatusCodes.Status401Unauthorized;
        foreach (var subresource in subresources)
        {
            if (await IsAllowedAsync(user, verb, subresource, cancellationToken)) return StatusCodes.Status200OK;
        }
        return StatusCodes.Status403Forbidden;
    }

    private async Task<bool> IsAllowedAsync(UserInfo user, string verb, string subresource, CancellationToken cancellationToken)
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
                    new ResourceAttributes { Verb = verb, Version = "v1", Resource = "nodes", Subresource = subresource, Name = node },
            },
        }, cancellationToken);
        return access.Status?.Allowed == true;
    }
}
