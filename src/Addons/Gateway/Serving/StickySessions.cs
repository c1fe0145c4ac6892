using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.Machinery.Api.Rules;
using Yarp.ReverseProxy.Configuration;
using Yarp.ReverseProxy.Model;
using Yarp.ReverseProxy.SessionAffinity;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>Keeps a browser on one endpoint, with YARP's policy <c>HashCookie</c>. The cookie is a hash of the endpoint, so every pod of
/// the gateway understands it.</summary>
internal static class StickySessions
{
    private static readonly Lazy<ISessionAffinityPolicy> Policy = new(CreatePolicy);
    private static readonly ClusterState Cluster = new("backend");
    private static readonly ConditionalWeakTable<string[], DestinationState[]> Destinations = [];

    /// <summary>The endpoint that the request's cookie names; null if it is not one of these.</summary>
    public static string? Find(HttpContext http, StickyCookie cookie, string[] endpoints)
    {
        var destinations = Destinations.GetValue(endpoints, all => [.. all.Select(endpoint => new DestinationState(endpoint))]);
        return Policy.Value.FindAffinitizedDestinations(http, Cluster, ConfigOf(cookie), destinations).Destinations?[0].DestinationId;
    }

    /// <summary>Sets the cookie of the response.</summary>
    public static void Pin(HttpContext http, StickyCookie cookie, string endpoint)
    {
        // YARP notes there that the request had a valid cookie, and would keep it although its endpoint has failed.
        http.Items.Clear();
        Policy.Value.AffinitizeResponse(http, Cluster, ConfigOf(cookie), new DestinationState(endpoint));
    }

    private static SessionAffinityConfig ConfigOf(StickyCookie cookie) => new()
    {
        Enabled = true,
        AffinityKeyName = cookie.Name,
        Cookie = new SessionAffinityCookieConfig
        {
            Path = cookie.Path,
            Domain = cookie.Domain,
            HttpOnly = cookie.IsHttpOnly,
            MaxAge = cookie.MaxAgeSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
            SameSite = cookie.SameSite is null ? null : Enum.Parse<SameSiteMode>(cookie.SameSite),
            SecurePolicy = cookie.IsSecure ? CookieSecurePolicy.Always : CookieSecurePolicy.SameAsRequest,
        },
    };

    /// <summary>The class is internal to YARP. Its other policies are left out, because they need keys for encryption.</summary>
    private static ISessionAffinityPolicy CreatePolicy()
    {
        var services = new ServiceCollection().AddLogging().AddReverseProxy().Services;
        var others = services.Where(service => service.ServiceType == typeof(ISessionAffinityPolicy)
            && service.ImplementationType?.Name.StartsWith(SessionAffinityConstants.Policies.HashCookie, StringComparison.Ordinal) != true);
        foreach (var other in others.ToList()) services.Remove(other);
        using var provider = services.BuildServiceProvider();
        return provider.GetRequiredService<ISessionAffinityPolicy>();
    }
}
