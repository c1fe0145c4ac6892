using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tracing;

namespace MiniKube.Node.Kubelet.Configuration;

/// <summary>A KubeletConfiguration file. Each field is honoured, or refused by name.</summary>
public sealed partial class KubeletConfiguration
{
    /// <summary>Fields for which this kubelet supports only one value.</summary>
    private static readonly Dictionary<string, string> Fixed = new(StringComparer.Ordinal)
    {
        ["apiVersion"] = "kubelet.config.k8s.io/v1beta1",
        ["kind"] = "KubeletConfiguration",
        ["authentication.anonymous.enabled"] = "false",
        ["authentication.webhook.enabled"] = "true",
        ["authorization.mode"] = "Webhook",
        ["cgroupsPerQOS"] = "true",
        ["cpuManagerPolicy"] = "none",
        ["enableSystemLogHandler"] = "true",
        ["enableSystemLogQuery"] = "false",
        ["failSwapOn"] = "false",
        ["logging.flushFrequency"] = "0",
        ["logging.options.json.infoBufferSize"] = "0",
        ["logging.options.text.infoBufferSize"] = "0",
        ["logging.verbosity"] = "0",
        ["readOnlyPort"] = "0",
        ["serializeImagePulls"] = "false",
        ["userNamespaces.idsPerPod"] = "65536",
    };

    /// <summary>kubeadm writes these for fields that are not set.</summary>
    private static readonly string[] Unset = ["", "0s"];

    private readonly JsonObject _root;
    private readonly HashSet<string> _read = new(StringComparer.Ordinal);

    /// <exception cref="FormatException">The text is not YAML.</exception>
    public KubeletConfiguration(string yaml)
    {
        try
        {
            var document = YamlDocuments.ParseFirst(yaml, out _) ?? new JsonObject();
            _root = document as JsonObject ?? throw new FormatException("no KubeletConfiguration in the file");
        }
        catch (DecodeException e)
        {
            throw new FormatException(e.Message, e);
        }
    }

    /// <summary>The options with the values of the file where no flag is given.</summary>
    /// <exception cref="FormatException">A field has the wrong type, or asks for something that this kubelet does not do.</exception>
    public KubeletOptions Complete(KubeletOptions flags)
    {
        flags = WithoutDefaults(flags);
        var options = flags with
        {
            RuntimeEndpoint = Or(flags.RuntimeEndpoint, Text("containerRuntimeEndpoint")),
            PodLogsDir = Or(flags.PodLogsDir, Text("podLogsDir")),
            CgroupDriver = Or(flags.CgroupDriver, Text("cgroupDriver")),
            CgroupRoot = Or(flags.CgroupRoot, Text("cgroupRoot")),
            RegisterNode = Or(flags.RegisterNode, Flag("registerNode")),
            TlsCertFile = Or(flags.TlsCertFile, Text("tlsCertFile")),
            TlsKeyFile = Or(flags.TlsKeyFile, Text("tlsPrivateKeyFile")),
            ClientCaFile = Or(flags.ClientCaFile, Text("authentication.x509.clientCAFile")),
            RotateCertificates = Or(flags.RotateCertificates, Flag("rotateCertificates")),
            RotateServerCertificates = Or(flags.RotateServerCertificates, Flag("serverTLSBootstrap")),
            Address = Or(flags.Address, Text("address")),
            Port = Or(flags.Port, Number("port")),
            HealthzAddress = Or(flags.HealthzAddress, Text("healthzBindAddress")),
            HealthzPort = Or(flags.HealthzPort, Number("healthzPort")),
            ClusterDns = Or(flags.ClusterDns, List("clusterDNS")),
            ClusterDomain = Or(flags.ClusterDomain, Text("clusterDomain")),
            ResolvConf = Or(flags.ResolvConf, Text("resolvConf") ?? (_root["resolvConf"] is not null ? "/dev/null" : null)),
            MaxPods = Or(flags.MaxPods, Number("maxPods")),
            PodMaxPids = Or(flags.PodMaxPids, Number("podPidsLimit")),
            NodeStatusUpdateFrequency = Or(flags.NodeStatusUpdateFrequency, Span("nodeStatusUpdateFrequency")),
            PodManifestPath = Or(flags.PodManifestPath, Text("staticPodPath")),
            ContainerLogMaxSize = Or(flags.ContainerLogMaxSize, Text("containerLogMaxSize")),
            ContainerLogMaxFiles = Or(flags.ContainerLogMaxFiles, Number("containerLogMaxFiles")),
            ShutdownGracePeriod = Or(flags.ShutdownGracePeriod, Span("shutdownGracePeriod")),
            ShutdownGracePeriodCriticalPods = Or(flags.ShutdownGracePeriodCriticalPods, Span("shutdownGracePeriodCriticalPods")),
            EvictionHard = Or(flags.EvictionHard, HardThresholds()),
            Resources = Complete(flags.Resources),
            Hardening = Complete(flags.Hardening),
            Pods = Complete(flags.Pods),
            Gates = flags.Gates with { Settings = [.. Pairs("featureGates", '=') ?? [], .. flags.Gates.Settings] },
            TraceExport = Or(flags.TraceExport, Tracing()),
        };
        return Unread(_root, "").ToList() is { Count: > 0 } problems ? throw new FormatException(string.Join("; ", problems)) : options;
    }

    /// <summary>An empty section turns tracing on, with the defaults.</summary>
    private TraceExport? Tracing()
    {
        if (_root["tracing"] is not JsonObject) return null;
        var (endpoint, rate) = (Text("tracing.endpoint"), Number("tracing.samplingRatePerMillion"));
        try
        {
            return TraceExport.Of(endpoint, rate);
        }
        catch (FormatException e)
        {
            throw new FormatException($"tracing.{e.Message}", e);
        }
    }

    /// <summary>Unlike <c>??</c>, this reads the field in any case, so that it does not count as unknown.</summary>
    private static T Or<T>(T flag, T field) => flag ?? field;

    /// <param name="path">Nested fields are separated by dots.</param>
    private string? Text(string path) => Find<JsonValue>(path, "a value")?.ToString() is { Length: > 0 } text ? text : null;

    private string[]? List(string path) => Find<JsonArray>(path, "a list")?.Select(item => $"{item}").ToArray();

    /// <summary>Returns the entries of a map in the form of a flag, such as <c>memory.available&lt;100Mi</c>.</summary>
    private string[]? Pairs(string path, char separator) =>
        Find<JsonObject>(path, "a map")?.Select(entry => $"{entry.Key}{separator}{entry.Value}").ToArray();

    private int? Number(string path) => Text(path) is not { } text ? null
        : int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : throw Wrong(path, text, "a number");

    private bool? Flag(string path) => Text(path) is not { } text ? null
        : bool.TryParse(text, out var flag) ? flag : throw Wrong(path, text, "true or false");

    /// <summary>Returns null if the field is absent or zero.</summary>
    private TimeSpan? Span(string path) => Text(path) is not { } text || Unset.Contains(text) ? null
        : GoDuration.TryParse(text, out var span) ? span : throw Wrong(path, text, "a duration");

    private IEnumerable<string> Unread(JsonNode? node, string path) => node switch
    {
        _ when _read.Contains(path) => [],
        JsonObject fields => fields.SelectMany(field => Unread(field.Value, $"{path}.{field.Key}".TrimStart('.'))),
        null or JsonArray { Count: 0 } => [],
        JsonValue value when IsWithoutEffect(path, value.ToString()) => [],
        _ => [Fixed.TryGetValue(path, out var only) ? $"{path} must be {only}" : $"{path} is not supported"],
    };

    private static bool IsWithoutEffect(string path, string value) =>
        Unset.Contains(value) || value == Fixed.GetValueOrDefault(path) || DefaultFields.IsDefault(path, value);

    private T? Find<T>(string path, string what)
        where T : JsonNode
    {
        _read.Add(path);
        JsonNode? node = _root;
        foreach (var name in path.Split('.')) node = (node as JsonObject)?[name];
        var isEmpty = node is null || (node is JsonValue && node.ToString() == "");
        return isEmpty ? null : node as T ?? throw new FormatException($"{path} must be {what}");
    }

    private static FormatException Wrong(string path, string text, string what) => new($"{path}: \"{text}\" is not {what}");
}
