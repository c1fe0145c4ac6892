using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Node.Kubelet.Resources;

namespace MiniKube.Node.Kubelet.Configuration;

public sealed partial class KubeletConfiguration
{
    /// <summary>The settings in force as a configuration, which <c>/configz</c> shows.</summary>
    public static JsonObject Of(KubeletSettings settings)
    {
        var root = new JsonObject();
        var constants = Fixed.Where(f => !f.Key.StartsWith("logging.", StringComparison.Ordinal)).Select(f => (f.Key, Typed(f.Value)));
        foreach (var (path, value) in constants.Concat(Fields(settings)).Where(f => f.Item2 is not null))
        {
            var names = path.Split('.');
            names[..^1].Aggregate((JsonNode)root, (parent, name) => parent[name] ??= new JsonObject())[names[^1]] = value;
        }

        return root;
    }

    private static JsonNode? Typed(string text) => bool.TryParse(text, out var flag) ? JsonValue.Create(flag)
        : int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? JsonValue.Create(number) : JsonValue.Create(text);

    private static (string Path, JsonNode? Value)[] Fields(KubeletSettings s) =>
    [
        ("containerRuntimeEndpoint", s.RuntimeEndpoint),
        ("podLogsDir", s.LogRoot),
        ("cgroupDriver", s.CgroupDriver.Text()),
        ("cgroupRoot", s.CgroupRoot),
        ("registerNode", s.RegisterNode),
        ("tlsCertFile", s.TlsCertFile),
        ("tlsPrivateKeyFile", s.TlsKeyFile),
        ("authentication.x509.clientCAFile", s.ClientCaFile),
        ("rotateCertificates", s.RotateCertificates),
        ("serverTLSBootstrap", s.ServerTlsBootstrap),
        ("address", s.Address),
        ("port", s.Port),
        ("healthzBindAddress", s.HealthzAddress),
        ("healthzPort", s.HealthzPort),
        ("clusterDNS", new JsonArray([.. s.ClusterDns.Select(a => (JsonNode)a)])),
        ("clusterDomain", s.ClusterDomain),
        ("resolvConf", s.ResolvConf),
        ("maxPods", s.MaxPods),
        ("podPidsLimit", s.PodMaxPids),
        ("nodeStatusUpdateFrequency", GoDuration.Format(s.StatusFrequency)),
        ("staticPodPath", s.StaticPodPath),
        ("containerLogMaxSize", s.LogMaxBytes.ToString(CultureInfo.InvariantCulture)),
        ("containerLogMaxFiles", s.LogMaxFiles),
        ("shutdownGracePeriod", GoDuration.Format(s.ShutdownGrace)),
        ("shutdownGracePeriodCriticalPods", GoDuration.Format(s.ShutdownCriticalGrace)),
        ("tracing.endpoint", s.TraceExport?.Endpoint.GetComponents(UriComponents.HostAndPort, UriFormat.Unescaped)),
        ("tracing.samplingRatePerMillion", s.TraceExport?.SamplingRatePerMillion),
        ("evictionHard", new JsonObject(new Dictionary<string, JsonNode?>(StringComparer.Ordinal)
        {
            ["memory.available"] = s.Thresholds.Memory.Text,
            ["nodefs.available"] = s.Thresholds.NodeDisk.Text,
            ["nodefs.inodesFree"] = s.Thresholds.Inodes.Text,
            ["imagefs.available"] = s.Thresholds.ImageDisk.Text,
            ["imagefs.inodesFree"] = s.Thresholds.ImageInodes.Text,
        }.Where(t => t.Value is not null))),
    ];
}
