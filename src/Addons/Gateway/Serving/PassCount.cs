using Microsoft.AspNetCore.Http;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>An ExternalName or a login can lead back to the gateway, so their requests are marked as in RFC 8586.</summary>
internal static class PassCount
{
    public const string Header = "CDN-Loop";
    public const string Mark = "mk-gateway";
    private const int MaxPasses = 10;

    /// <param name="headers">Those of the request as it has arrived.</param>
    public static bool IsExceeded(IHeaderDictionary headers) => headers.GetCommaSeparatedValues(Header).Length >= MaxPasses;
}
