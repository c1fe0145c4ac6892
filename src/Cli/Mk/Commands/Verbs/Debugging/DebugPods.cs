using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Commands.Verbs.Debugging;

/// <summary>The containers and pods that <c>mk debug</c> creates. Pure.</summary>
internal static class DebugPods
{
    private const string RootVolume = "host-root";

    public static Container NewContainer(this DebugRequest request, string name) =>
        request.Change(new Container { Name = name, Resources = new(), TerminationMessagePolicy = "File" });

    /// <summary>A pod on a node, which tolerates every taint.</summary>
    public static Pod ForNode(this DebugRequest request, string node, string name, string containerName)
    {
        var (profile, container) = (request.Profile, request.NewContainer(containerName));
        if (profile.Name == DebugProfile.General) container = container with { SecurityContext = null }; // no capability is added on a node
        if (profile.MountsNodeRoot) container = container with { VolumeMounts = [new() { Name = RootVolume, MountPath = "/host" }] };
        var shared = TrueOrNull(profile.UsesNodeNamespaces);
        var labels = new Dictionary<string, string> { ["app.kubernetes.io/managed-by"] = "kubectl-debug" };
        return NewPod(new() { Name = name, Labels = labels }, new()
        {
            Containers = [container],
            NodeName = node,
            RestartPolicy = "Never",
            Tolerations = [new() { Operator = "Exists" }],
            Volumes = profile.MountsNodeRoot ? [new() { Name = RootVolume, HostPath = new() { Path = "/" } }] : null,
            HostNetwork = shared,
            HostPID = shared,
            HostIPC = shared,
        });
    }

    /// <summary>The copy with other images, but still with all its labels and probes.</summary>
    public static Pod Of(this PodCopy copy, Pod pod)
    {
        var spec = pod.Spec!;
        string? Image(Container c) => copy.Images.GetValueOrDefault(c.Name) ?? copy.Images.GetValueOrDefault("*") ?? c.Image;
        return NewPod(
            new() { Name = copy.Name, Namespace = pod.Namespace, Labels = pod.Metadata!.Labels, Annotations = pod.Metadata.Annotations },
            spec with
            {
                Containers = [.. spec.Containers.Select(c => c with { Image = Image(c) })],
                EphemeralContainers = null,
                NodeName = copy.IsOnSameNode ? spec.NodeName : null,
                ShareProcessNamespace = copy.SharesProcesses ?? spec.ShareProcessNamespace,
            });
    }

    /// <summary>Changes or adds the debug container of a copy, and removes what would get the copy restarted or sent traffic.</summary>
    public static Pod WithContainer(this DebugRequest request, Pod pod, string name)
    {
        Container Changed(Container container) => container.Name == name ? request.Change(container) : container;
        var spec = pod.Spec!;
        spec = spec.FindContainer(name) is null
            ? spec with { Containers = [.. spec.Containers, request.NewContainer(name)] }
            : spec with
            {
                Containers = [.. spec.Containers.Select(Changed)],
                InitContainers = spec.InitContainers?.Select(Changed).ToList(),
            };
        return request.Profile.Name == DebugProfile.Legacy
            ? NewPod(pod.Metadata! with { Labels = null }, spec)
            : request.Copy!.Reduce(pod.Metadata!, spec);
    }

    /// <summary>Whether the container is given privileges that the pod's user will not have.</summary>
    public static bool LacksRoot(Pod pod, Container? container) => pod.Spec?.SecurityContext?.RunAsUser is not (null or 0)
        && container?.SecurityContext is { RunAsUser: not 0 } and ({ Privileged: true } or { Capabilities.Add.Count: > 0 });

    private static Pod Reduce(this PodCopy copy, ObjectMeta metadata, PodSpec spec) => NewPod(
        metadata with
        {
            Labels = copy.KeepsLabels ? metadata.Labels : null,
            Annotations = copy.KeepsAnnotations ? metadata.Annotations : null,
        },
        spec with
        {
            Containers = [.. spec.Containers.Select(c => c with
            {
                LivenessProbe = copy.KeepsLiveness ? c.LivenessProbe : null,
                ReadinessProbe = copy.KeepsReadiness ? c.ReadinessProbe : null,
                StartupProbe = copy.KeepsStartup ? c.StartupProbe : null,
            })],
            InitContainers = copy.KeepsInitContainers ? spec.InitContainers : null,
            ShareProcessNamespace = spec.ShareProcessNamespace ?? true,
        });

    private static Container Change(this DebugRequest request, Container container) => container with
    {
        Image = request.Image ?? container.Image,
        ImagePullPolicy = request.PullPolicy ?? container.ImagePullPolicy,
        Command = request is { Command: [_, ..], CommandIsArguments: false } ? request.Command : container.Command,
        Args = request.Command is [] ? container.Args : request.CommandIsArguments ? request.Command : null,
        Env = request.Env is [] ? container.Env : request.Env,
        Stdin = TrueOrNull(request.HasInput),
        Tty = TrueOrNull(request.HasTerminal),
        SecurityContext = request.Profile.Secure(container.SecurityContext),
    };

    private static Pod NewPod(ObjectMeta metadata, PodSpec spec) =>
        new() { ApiVersion = "v1", Kind = "Pod", Metadata = metadata, Spec = spec, Status = new() };

    private static bool? TrueOrNull(bool value) => value ? true : null;
}
