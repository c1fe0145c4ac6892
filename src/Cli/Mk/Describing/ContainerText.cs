using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>The containers of a pod or of a pod template.</summary>
internal static class ContainerText
{
    /// <param name="statuses">Null for a template, which has none.</param>
    public static void Containers(
        this TabbedText text, string title, IReadOnlyList<Container>? containers, IReadOnlyList<ContainerStatus>? statuses, bool template)
    {
        if (containers is not { Count: > 0 }) return;
        text.Add(template ? 1 : 0, title + ":");
        foreach (var container in containers)
        {
            var status = statuses?.FirstOrDefault(s => s.Name == container.Name);
            text.Add(1, (template ? " " : "") + container.Name + ":");
            Identity(text, container, status);
            Words(text, "Command", container.Command);
            Words(text, "Args", container.Args);
            if (!template) Progress(text, status);
            Amounts(text, "Limits", container.Resources?.Limits);
            Amounts(text, "Requests", container.Resources?.Requests);
            Probe(text, "Liveness", container.LivenessProbe);
            Probe(text, "Readiness", container.ReadinessProbe);
            Probe(text, "Startup", container.StartupProbe);
            Environment(text, container);
            Mounts(text, container.VolumeMounts);
        }
    }

    private static void Identity(TabbedText text, Container container, ContainerStatus? status)
    {
        if (status is not null) text.Add(2, $"Container ID:\t{status.ContainerID}");
        text.Add(2, $"Image:\t{container.Image}");
        if (status is not null) text.Add(2, $"Image ID:\t{status.ImageID}");
        var ports = container.Ports ?? [];
        var plural = ports.Count > 1 ? "s" : "";
        text.Add(2, $"Port{plural}:\t{Ports(ports, p => p.ContainerPortValue)}").Add(2,
            $"Host Port{plural}:\t{Ports(ports, p => p.HostPort ?? 0)}");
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

    private static void Progress(TabbedText text, ContainerStatus? status)
    {
        State(text, "State", status?.State);
        if (status?.LastState is { } last and not { Running: null, Terminated: null, Waiting: null }) State(text, "Last State", last);
        text.Add(2, $"Ready:\t{(status?.Ready == true ? "True" : "False")}").Add(2, $"Restart Count:\t{status?.RestartCount ?? 0}");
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
            if (ended.Message is { Length: > 0 } message) text.Add(3, $"Message:\t{message.TrimEnd('\n')}");
            text.Add(3, $"Exit Code:\t{ended.ExitCode}");
            if (ended.Signal is > 0 and var signal) text.Add(3, $"Signal:\t{signal}");
            // Like kubectl, this shows the year 1 for a container that was lost.
            text.Add(3, $"Started:\t{Pieces.Moment(ended.StartedAt?.Value ?? default)}");
            text.Add(3, $"Finished:\t{Pieces.Moment(ended.FinishedAt?.Value ?? default)}");
        }
        else
        {
            text.Add(2, $"{title}:\tWaiting");
            if (state?.Waiting?.Reason is { Length: > 0 } reason) text.Add(3, $"Reason:\t{reason}");
        }
    }

    private static void Amounts(TabbedText text, string title, IReadOnlyDictionary<string, Quantity>? amounts)
    {
        if (amounts is not { Count: > 0 }) return;
        text.Add(2, title + ":");
        foreach (var (name, amount) in amounts.Sorted()) text.Add(3, $"{name}:\t{amount}");
    }

    private static void Probe(TabbedText text, string title, Probe? probe)
    {
        if (probe is null) return;
        var action = probe switch
        {
            { Exec: { } exec } => $"exec [{string.Join(' ', exec.Command ?? [])}]",
            { HttpGet: { } http } => $"http-get {(http.Scheme ?? "HTTP").ToLowerInvariant()}://{http.Host}:{http.Port}{http.Path}",
            { TcpSocket: { } tcp } => $"tcp-socket {tcp.Host}:{tcp.Port}",
            { Grpc: { } grpc } => $"grpc <pod>:{grpc.Port} {grpc.Service}",
            _ => "unknown",
        };
        var times = $"delay={probe.InitialDelaySeconds ?? 0}s timeout={probe.TimeoutSeconds ?? 1}s period={probe.PeriodSeconds ?? 10}s";
        text.Add(2, $"{title}:\t{action} {times} #success={probe.SuccessThreshold ?? 1} #failure={probe.FailureThreshold ?? 3}");
    }

    private static void Environment(TabbedText text, Container container)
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
        foreach (var variable in variables) text.Add(3, $"{variable.Name}:\t{Value(variable)}");
    }

    private static string Value(EnvVar variable) => variable.ValueFrom switch
    {
        null => (variable.Value ?? "").Replace("\n", "\n\t", StringComparison.Ordinal),
        { FieldRef: { } field } => $" ({field.ApiVersion ?? "v1"}:{field.FieldPath})",
        { ResourceFieldRef: { } resource } => $"{resource.Divisor} ({resource.Resource})",
        { SecretKeyRef: { } key } => $"<set to the key '{key.Key}' in secret '{key.Name}'>\tOptional: {Pieces.Truth(key.Optional)}",
        { ConfigMapKeyRef: { } key } => $"<set to the key '{key.Key}' of config map '{key.Name}'>\tOptional: {Pieces.Truth(key.Optional)}",
        _ => "",
    };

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
