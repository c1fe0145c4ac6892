using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.ApiServer.Aggregation;

/// <summary>The flags for connections to aggregated API servers.</summary>
public sealed record AggregationOptions
{
    [Flag("proxy-client-cert-file",
        "Client certificate used to prove the identity of the aggregator or kube-apiserver when it must call out during a request. This includes proxying requests to an aggregated API server. It must be signed by the authority in the --requestheader-client-ca-file flag of those servers.")]
    public string ProxyClientCertFile { get; init; } = "";

    [Flag("proxy-client-key-file", "Private key for the client certificate in --proxy-client-cert-file.")]
    public string ProxyClientKeyFile { get; init; } = "";

    [Flag("enable-aggregator-routing",
        "Route requests for aggregated APIs and webhooks to the endpoints of their Service rather than to its cluster IP.")]
    public bool RoutesToEndpoints { get; init; } = true;
}
