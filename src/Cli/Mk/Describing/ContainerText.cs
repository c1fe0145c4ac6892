using System.Globalization;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>The containers of a pod or of a pod template.</summary>
internal static partial class ContainerText
{
    /// <param name="pod">Null for a template.</param>
    public static void Containers(
        this TabbedText text, string title, IReadOnlyList<Container>? containers, IReadOnlyList<ContainerStatus>? statuses, Pod? pod)
    {
        var template = pod is null;
        if (containers is not { Count: > 0 }) return;
        text.Add(template ? 1 : 0, title + ":");
        foreach (var container in containers)
        {
            var status = statuses?.FirstOrDefault(s => s.Name == container.Name);
            text.Add(1, (template ? " " : "") + container.Name + ":");
            Identity(text, container, status);
            Words(text, "Command", container.Command);
            Words(text, "Args", container.Args);
            if (status is not null) Progress(text, status);
            text.Resources(2, container.Resources);
            Probe(text, "Liveness", container.LivenessProbe);
            Probe(text, "Readiness", container.ReadinessProbe);
            Probe(text, "Startup", container.StartupProbe);
            Environment(text, container, pod);
            Mounts(text, container.VolumeMounts);
            Devices(text, container);
        }
    }

    public static void Resources(this TabbedText text, int level, ResourceRequirements? resources) =>
        text.Amounts(level, "Limits", resources?.Limits).Amounts(level, "Requests", resources?.Requests);

    /// <summary>A titled list of resources. It is omitted if it is empty.</summary>
    public static TabbedText Amounts(this TabbedText text, int level, string title, IReadOnlyDictionary<string, Quantity>? amounts) =>
        amounts is { Count: > 0 }
            ? text.Add(level, title + ":").Lines(level + 1, amounts.Sorted().Select(a => $"{a.Key}:\t{a.Value}"))
            : text;

    private static void Identity(TabbedText text, Container container, ContainerStatus? status)
    {
        if (status is not null) text.Add(2, $"Container ID:\t{status.ContainerID}");
        text.Add(2, $"Image:\t{container.Image}");
        if (status is not null) text.Add(2, $"Image ID:\t{status.ImageID}");
        var ports = container.Ports ?? [];
        var plural = ports.Count > 1 ? "s" : "";
        text.Add(2, $"Port{plural}:\t{Ports(ports, p => p.ContainerPortValue)}").Add(2,
            $"Host Port{plural}:\t{Ports(ports, p => p.HostPort ?? 0)}");
        var seccomp = container.SecurityContext?.SeccompProfile;
        text.Fields(2, ("SeccompProfile", seccomp?.Type)).Fields(3, ("LocalhostProfile", seccomp?.LocalhostProfile));
    }

    private static string Ports(IReadOnlyList<ContainerPort> ports, Func<ContainerPort, int> number) =>
        ports.Count == 0 ? "<none>" : string.Join(", ",
            ports.Select(p => $"{number(p)}/{p.Protocol ?? "TCP"}{(p.Name is { Length: > 0 } name ? $" ({name})" : "")}"));

    private static void Words(TabbedText text, string title, IReadOnlyList<string>? words)
    {
        if (words is not { Count: > 0 }) return;
        text.Add(2, title + ":");
        foreach (var line in words.SelectMany(w => w.Split('\n'))) text.Add(3, line);
    }

    private static void Progress(TabbedText text, ContainerStatus status)
    {
        State(text, "State", status.State);
        if (status.LastState is { Terminated: not null } last) State(text, "Last State", last);
        text.Fields(2, ("Ready", status.Ready), ("Restart Count", status.RestartCount));
    }

    private static void State(TabbedText text, string title, ContainerState? state)
    {
        if (state?.Running is { } running)
        {
            text.Add(2, $"{title}:\tRunning").Add(3, $"Started:\t{Pieces.Moment(running.StartedAt)}");
        }
        else if (state?.Terminated is { } ended)
        {
            text.Add(2, $"{title}:\tTerminated");
            if (ended.Reason is { Length: > 0 } reason) text.Add(3, $"Reason:\t{reason}");
            if (ended.Message is { Length: > 0 } message) text.Add(3, $"Message:\t{message}");
            text.Add(3, $"Exit Code:\t{ended.ExitCode}");
            if (ended.Signal is > 0 and var signal) text.Add(3, $"Signal:\t{signal}");
            text.Fields(3, ("Started", Pieces.Moment(ended.StartedAt)), ("Finished", Pieces.Moment(ended.FinishedAt)));
        }
        else
        {
            text.Add(2, $"{title}:\tWaiting");
            if (state?.Waiting?.Reason is { Length: > 0 } reason) text.Add(3, $"Reason:\t{reason}");
        }
    }

    private static void Probe(TabbedText text, string title, Probe? probe)
    {
        if (probe is null) return;
        var action = probe switch
        {
            { Exec: { } exec } => $"exec [{string.Join(' ', exec.Command ?? [])}]",
            { HttpGet: { } http } => $"http-get {Url(http)}",
            { TcpSocket: { } tcp } => $"tcp-socket {tcp.Host}:{tcp.Port}",
            { Grpc: { } grpc } => $"grpc <pod>:{grpc.Port} {grpc.Service}",
            _ => "unknown",
        };
        var times = $"delay={probe.InitialDelaySeconds ?? 0}s timeout={probe.TimeoutSeconds ?? 1}s period={probe.PeriodSeconds ?? 10}s";
        var thresholds = $"successThreshold={probe.SuccessThreshold ?? 1} failureThreshold={probe.FailureThreshold ?? 3}";
        text.Add(2, $"{title}:\t{action} {times} {thresholds}");
    }

    private static string Url(HTTPGetAction http)
    {
        var path = NotInPath().Replace(http.Path ?? "", found => Uri.EscapeDataString(found.Value));
        var slash = path is [not '/', ..] ? "/" : "";
        return $"{(http.Scheme ?? "HTTP").ToLowerInvariant()}://{Pieces.HostPort(http.Host, http.Port)}{slash}{path}";
    }

    [GeneratedRegex("[^A-Za-z0-9$&+,/:;=@]+")]
    private static partial Regex NotInPath();

    private static void Environment(TabbedText text, Container container, Pod? pod)
    {
        if (container.EnvFrom is { Count: > 0 } sources)
        {
            text.Add(2, "Environment Variables from:");
            foreach (var source in sources)
            {
                var (kind, name, optional) = source.ConfigMapRef is { } map
                    ? ("ConfigMap", map.Name, map.Optional)
                    : ("Secret", source.SecretRef?.Name, source.SecretRef?.Optional);
                var prefix = source.Prefix is { Length: > 0 } p ? $" with prefix '{p}'" : "";
                text.Add(3, $"{name}\t{kind}{prefix}\tOptional: {Pieces.Truth(optional)}");
            }
        }

        if (container.Env is not { Count: > 0 } variables)
        {
            text.Add(2, "Environment:\t<none>");
            return;
        }

        text.Add(2, "Environment:");
        foreach (var variable in variables) text.Fields(3, (variable.Name, Value(variable, container, pod)));
    }

    private static string? Value(EnvVar variable, Container container, Pod? pod) => variable.ValueFrom switch
    {
        null => (variable.Value ?? "").Replace("\n", "\n\t", StringComparison.Ordinal),
        { FieldRef: { } field } => $"{FieldValue(field, pod)} ({field.ApiVersion ?? "v1"}:{field.FieldPath})",
        { ResourceFieldRef: { } resource } => $"{ResourceValue(resource, container)} ({resource.Resource})",
        { SecretKeyRef: { } key } => $"<set to the key '{key.Key}' in secret '{key.Name}'>\tOptional: {Pieces.Truth(key.Optional)}",
        { ConfigMapKeyRef: { } key } => $"<set to the key '{key.Key}' of config map '{key.Name}'>\tOptional: {Pieces.Truth(key.Optional)}",
        _ => null,
    };

    /// <summary>kubectl fills in only these two fields.</summary>
    private static string? FieldValue(ObjectFieldSelector field, Pod? pod) => field.FieldPath switch
    {
        "metadata.name" => pod?.Name,
        "metadata.namespace" => pod?.Namespace,
        _ => null,
    };

    /// <summary>What the container itself has. The node's amounts, which replace a missing limit, are not known here.</summary>
    private static string ResourceValue(ResourceFieldSelector selector, Container container)
    {
        if (selector.Resource.Split('.', 2) is not [var side, var name]) return "";
        var amounts = side == "limits" ? container.Resources?.Limits : container.Resources?.Requests;
        var amount = amounts?.TryGetValue(name, out var found) == true ? found : Quantity.Zero;
        if (amount.IsZero && selector.Resource is "limits.cpu" or "limits.memory") return "node allocatable";
        var divisor = selector.Divisor is { Sign: > 0 } given ? given : Quantity.FromValue(1);
        return ((amount.NanoValue + divisor.NanoValue - 1) / divisor.NanoValue).ToString(CultureInfo.InvariantCulture);
    }

    private static void Devices(TabbedText text, Container container)
    {
        if (container.VolumeDevices is not { Count: > 0 } devices) return;
        text.Add(2, container.VolumeMounts is { Count: > 0 } ? "Devices:" : "Devices:\t<none>") // as kubectl prints it
            .Lines(3, devices.OrderBy(d => d.DevicePath, StringComparer.Ordinal).Select(d => $"{d.DevicePath} from {d.Name}"));
    }

    private static void Mounts(TabbedText text, IReadOnlyList<VolumeMount>? mounts)
    {
        if (mounts is not { Count: > 0 })
        {
            text.Add(2, "Mounts:\t<none>");
            return;
        }

        text.Add(2, "Mounts:");
        foreach (var mount in mounts.OrderBy(m => m.MountPath, StringComparer.Ordinal))
        {
            var path = mount.SubPath is { Length: > 0 } part ? $",path=\"{part}\"" : "";
            text.Add(3, $"{mount.MountPath} from {mount.Name} ({(mount.ReadOnly == true ? "ro" : "rw")}{path})");
        }
    }
}
