using System.Net;
using System.Net.Sockets;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Backends.Kubelets;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Storage.Encryption;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Release;
using MiniKube.Machinery.Hosting.Tracing;

namespace MiniKube.ControlPlane.ApiServer.Composition;

/// <summary>The flags of <c>mk-apiserver</c>, with the names of kube-apiserver.</summary>
public sealed record ApiServerOptions : IKubeletClientOptions, IValidationOptions
{
    private static readonly Lazy<string> HostAddress = new(() => DefaultRoute.SourceAddress(AddressFamily.InterNetwork) ?? "127.0.0.1");

    [Flag("bind-address", "The IP address on which to listen for the --secure-port port.")]
    public string BindAddress { get; init; } = "0.0.0.0";

    [Flag("advertise-address",
        "The IP address on which to advertise the API server to members of the cluster. If empty, the --bind-address is used. "
        + "If that is unspecified, the address of the host's default interface is used.")]
    public string AdvertiseAddress { get; init; } = "";

    [Flag("secure-port", "The port on which to serve HTTPS with authentication and authorization.")]
    public int SecurePort { get; init; } = 6443;

    [Flag("tls-cert-file", "File containing the x509 certificate for HTTPS.")]
    public string TlsCertFile { get; init; } = "";

    [Flag("tls-private-key-file", "File containing the private key of the certificate.")]
    public string TlsPrivateKeyFile { get; init; } = "";

    [Flag("tls-min-version", TlsSettings.MinVersionHelp)]
    public string TlsMinVersion { get; init; } = "";

    [Flag("tls-cipher-suites", TlsSettings.CipherSuitesHelp)]
    public string[] TlsCipherSuites { get; init; } = [];

    [Flag("cert-dir",
        "The directory with apiserver.crt and apiserver.key. A self-signed certificate is generated there if they do not exist. "
        + "If --tls-cert-file and --tls-private-key-file are provided, this flag is ignored.")]
    public string CertDir { get; init; } = "";

    [Flag("kubelet-client-certificate", "Path to a client certificate file for connections to kubelets.")]
    public string KubeletClientCertificate { get; init; } = "";

    [Flag("kubelet-client-key", "File containing the private key of the certificate.")]
    public string KubeletClientKey { get; init; } = "";

    [Flag("kubelet-certificate-authority",
        "Path to the certificate of the authority that signs the kubelets' certificates. If empty, any certificate is accepted.")]
    public string KubeletCertificateAuthority { get; init; } = "";

    [Flag("service-cluster-ip-range",
        "A CIDR notation IP range from which to assign service cluster IPs. For dual stack, an IPv6 range follows after a comma.")]
    public string ServiceClusterIpRange { get; init; } = "10.96.0.0/16";

    [Flag("control-plane-endpoint",
        "A stable IP address and port (IP:PORT) for the control plane, used as the endpoint of the Service kubernetes. If empty, the addresses of the running API servers are used.")]
    public string ControlPlaneEndpoint { get; init; } = "";

    [Flag("service-node-port-range",
        "A port range to reserve for services with NodePort visibility. Example: '30000-32767'. Inclusive at both ends of the range.")]
    public string ServiceNodePortRange { get; init; } = "30000-32767";

    [Flag("allow-privileged", "If true, allow privileged containers.")]
    public bool AllowPrivileged { get; init; } = true;

    [Flag("feature-gates",
        "A set of key=value pairs of the feature gates of Kubernetes. Most can only be set to the state that this server has.")]
    public string[] FeatureGates { get; init; } = [];

    [Flag("emulated-version", FeatureSet.EmulationHelp)]
    public string EmulatedVersion { get; init; } = KubernetesVersion.Release;

    [Flag("runtime-config",
        "A set of key=value pairs that enable or disable built-in APIs: v1, GROUP/VERSION, GROUP/VERSION/RESOURCE, api/all or api/ga. "
        + "Alpha and beta versions cannot be enabled.")]
    public string[] RuntimeConfig { get; init; } = [];

    [Flag("enable-priority-and-fairness",
        "If true, requests are queued and dispatched with priority and fairness. If false, those beyond the in-flight limits are refused.")]
    public bool EnablePriorityAndFairness { get; init; } = true;

    [Flag("max-requests-inflight",
        "This and --max-mutating-requests-inflight are summed to determine the server's total concurrency limit. There is no limit if "
        + "both are 0. Without priority and fairness, this limits the non-mutating requests in flight, unless it is 0.")]
    public int MaxRequestsInFlight { get; init; } = 400;

    [Flag("max-mutating-requests-inflight",
        "This is added to --max-requests-inflight. Without priority and fairness, this limits the mutating requests in flight, "
        + "unless it is 0.")]
    public int MaxMutatingRequestsInFlight { get; init; } = 200;

    [Flag("request-timeout",
        "The longest time that a request may take, except for watches and other streams. If it is not set, a create, update or patch "
        + "has two minutes, and other requests have no limit.")]
    public TimeSpan? RequestTimeout { get; init; }

    [Flag("event-ttl", "Amount of time to retain events. If 0, they do not expire.")]
    public TimeSpan EventTtl { get; init; } = TimeSpan.FromHours(1);

    [Flag("shutdown-delay-duration",
        "Time to delay the termination. During that time the server keeps serving requests normally, but /readyz returns failure, so that load balancers can remove it.")]
    public TimeSpan ShutdownDelay { get; init; } = TimeSpan.Zero;

    [Flag("multi-tenant",
        "Apply the limits and the stricter rules that keep tenants apart. They refuse or delay some requests that kube-apiserver serves.")]
    public bool MultiTenant { get; init; }

    [Flag("protections",
        "If true, the same as --multi-tenant. If false, the server also leaves out the guards of every cluster: against stolen nodes, "
        + "revoked watches and a full store.")]
    public bool? Protections { get; init; }

    [Flag("tracing-config-file", "File with apiserver tracing configuration.")]
    public string TracingConfigFile { get; init; } = "";

    /// <summary>Whether the protections apply that guard access, or bound the server's memory and the store's space.</summary>
    public bool HasGuards => Protections ?? true;

    /// <summary>Whether the protections apply that ration between tenants.</summary>
    public bool HasTenants => Protections ?? MultiTenant;

    /// <summary>Whether webhooks and nodes run beside the server, as in a test cluster, and so may have a loopback address.</summary>
    public bool TrustsLoopback { get; init; }

    /// <summary>The address that other components use.</summary>
    public string Advertised =>
        AdvertiseAddress.Length > 0 ? AdvertiseAddress : BindAddress is "0.0.0.0" or "::" ? HostAddress.Value : BindAddress;

    [FlagGroup]
    public StoreOptions Store { get; init; } = new();

    [FlagGroup]
    public EncryptionOptions Encryption { get; init; } = new();

    [FlagGroup]
    public AuthenticationOptions Authentication { get; init; } = new();

    [FlagGroup]
    public AuthorizationOptions Authorization { get; init; } = new();

    [FlagGroup]
    public AuditOptions Audit { get; init; } = new();

    [FlagGroup]
    public AggregationOptions Aggregation { get; init; } = new();

    [FlagGroup]
    public AdmissionOptions Admission { get; init; } = new();

    [FlagGroup]
    public LoggingFlags Logging { get; init; } = new();

    [FlagGroup]
    public TracingFlags Tracing { get; init; } = new();

    [FlagGroup]
    public FixedOptions Fixed { get; init; } = new();

    /// <exception cref="FlagException">The server could not work with these flags.</exception>
    public void Validate()
    {
        SecureServingFlags.CheckPair(TlsCertFile.Length > 0 ? TlsCertFile : null, TlsPrivateKeyFile.Length > 0 ? TlsPrivateKeyFile : null);
        if (ControlPlaneEndpoint.Length > 0 && !(IPEndPoint.TryParse(ControlPlaneEndpoint, out IPEndPoint? endpoint)
            && endpoint is { AddressFamily: AddressFamily.InterNetwork, Port: > 0 }))
            throw new FlagException("--control-plane-endpoint must be an IPv4 address and a port, such as 10.0.0.1:6443");
        if (RequestTimeout == TimeSpan.Zero)
            throw new FlagException("--request-timeout must be greater than 0");
        TlsSettings.Parse(TlsMinVersion, TlsCipherSuites);
        ReadFeatures();
        ApiEnablement.Parse(RuntimeConfig);
        Fixed.Check();
    }

    /// <exception cref="FlagException">The release cannot be emulated, or a gate cannot be set.</exception>
    internal FeatureSet ReadFeatures() => FeatureSet.Of(GateReader.ApiServer, FeatureGates, EmulatedVersion);

    /// <summary>What the server logs about flags that are valid.</summary>
    internal IEnumerable<string> Warnings() =>
        TlsSettings.Parse(TlsMinVersion, TlsCipherSuites).Warnings.Concat(ReadFeatures().Warnings);
}
