using MiniKube.Machinery.Controllers.Gateways;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>The features that a GatewayClass lists, by the names from which Gateway API's conformance suite chooses its tests.</summary>
internal static class SupportedFeatures
{
    private static readonly string[] Names =
    [
        "Gateway", "GatewayAddressEmpty", "GatewayHTTPListenerIsolation", "GatewayHTTPSListenerDetectMisdirectedRequests",
        "GatewayPort8080", "GatewayStaticAddresses", "GatewayBackendClientCertificate", "GatewayFrontendClientCertificateValidation",
        "GatewayFrontendClientCertificateValidationInsecureFallback", "ListenerSet", "ReferenceGrant",
        "BackendTLSPolicy", "BackendTLSPolicySANValidation",
        "GRPCRoute", "GRPCRouteNamedRouteRule", "GRPCRouteRequestHeaderModifier",
        "TLSRoute", "TLSRouteModeTerminate", "TLSRouteModeMixed", "TCPRoute", "UDPRoute",
        "HTTPRouteCORS", "HTTPRouteRequestMirror", "HTTPRouteRequestMultipleMirrors", "HTTPRouteRequestPercentageMirror",
        "HTTPRouteRetry", "HTTPRouteRetryCodes", "HTTPRouteRetryBackendTimeout", "HTTPRouteRetryConnectionError",
        "HTTPRoute", "HTTPRouteNamedRouteRule", "HTTPRouteParentRefPort", "HTTPRouteDestinationPortMatching",
        "HTTPRouteMethodMatching", "HTTPRouteQueryParamMatching",
        "HTTPRouteBackendRequestHeaderModification", "HTTPRouteResponseHeaderModification",
        "HTTPRoutePathRedirect", "HTTPRoutePortRedirect", "HTTPRouteSchemeRedirect", "HTTPRouteBackendRequestRedirect",
        "HTTPRoute303RedirectStatusCode", "HTTPRoute307RedirectStatusCode", "HTTPRoute308RedirectStatusCode",
        "HTTPRouteHostRewrite", "HTTPRoutePathRewrite", "HTTPRouteBackendURLRewrite",
        "HTTPRouteRequestTimeout", "HTTPRouteBackendTimeout", "HTTPRouteBackendProtocolH2C", "HTTPRouteBackendProtocolWebSocket",
    ];

    /// <summary>Sorted by name, as the API requires.</summary>
    public static IReadOnlyList<SupportedFeature> All { get; } =
        [.. Names.Order(StringComparer.Ordinal).Select(name => new SupportedFeature { Name = name })];
}
