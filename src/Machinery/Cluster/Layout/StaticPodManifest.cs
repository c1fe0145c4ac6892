using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Addons;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>A process of the control plane as a static pod, with the names, labels and paths that kubeadm gives it. Pure.</summary>
public static class StaticPodManifest
{
    private const string OrCreate = "DirectoryOrCreate";

    /// <summary>A folder of the node, and where the container sees it.</summary>
    private sealed record Folder(string Name, string OnNode, string InContainer, bool IsWritable = false);

    /// <summary>The name of the pod for a kind of process.</summary>
    public static string NameOf(ProcessKind kind) => kind switch
    {
        ProcessKind.Store => "etcd",
        ProcessKind.ApiServer => "kube-apiserver",
        ProcessKind.Scheduler => "kube-scheduler",
        ProcessKind.ControllerManager => "kube-controller-manager",
        _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, "kubeadm has no such pod"),
    };

    public static string Text(ProcessSpec process, ClusterPaths paths, ProgramImage image)
    {
        Folder[] folders = [.. FoldersOf(process, paths), new("dotnet", image.DotnetRoot, ProgramImage.MountedRoot)];
        if (process.Arguments.Contains(ClusterLayout.TraceFlag(process, paths)))
            folders = [.. folders, new("traces", paths.Traces, "/var/log/traces", IsWritable: true)];
        return YamlText.From(ApiJson.Serialize(new Pod
        {
            ApiVersion = "v1",
            Kind = "Pod",
            Metadata = new ObjectMeta
            {
                Name = process.StaticPod!.Name,
                Namespace = StaticPod.Namespace,
                Labels = new Dictionary<string, string> { ["component"] = process.StaticPod.Name, ["tier"] = "control-plane" },
            },
            Spec = new PodSpec
            {
                Containers = [ContainerOf(process, image, folders)],
                HostNetwork = true,
                PriorityClassName = "system-node-critical",
                SecurityContext = new PodSecurityContext { SupplementalGroups = [TrafficGroup.Number(process)] },
                Volumes = [.. folders.Select(f => new Volume { Name = f.Name, HostPath = new() { Path = f.OnNode, Type = OrCreate } })],
            },
        }));
    }

    private static Container ContainerOf(ProcessSpec process, ProgramImage image, Folder[] folders)
    {
        var health = new Uri(process.HealthUrl!);
        var ports = process.Kind == ProcessKind.Store ? ControlPlaneAddresses.StorePorts : [health.Port];
        // The image has the settings of an agent.
        var settings = process.Environment.Except(RuntimeSettings.Agent).Select(e => new EnvVar { Name = e.Key, Value = e.Value }).ToList();
        return new Container
        {
            Name = process.StaticPod!.Name,
            Image = image.Name,
            Command = [Path.GetFileName(process.FileName), .. process.Arguments.Select(a => folders.Aggregate(a, Translate))],
            Env = settings.Count > 0 ? settings : null,
            // So that no other pod of the node can ask for them.
            Ports = [.. ports.Select(port => new ContainerPort { ContainerPortValue = port, HostPort = port })],
            StartupProbe = Check("/livez", seconds: 2, failures: 150),
            LivenessProbe = Check("/livez", seconds: 10, failures: 8),
            ReadinessProbe = process.Kind is ProcessKind.Store or ProcessKind.ApiServer ? Check("/readyz", seconds: 5, failures: 3) : null,
            Resources = new ResourceRequirements { Requests = new Dictionary<string, Quantity> { ["cpu"] = Quantity.Parse("250m") } },
            VolumeMounts = [.. folders.Select(f => new VolumeMount { Name = f.Name, MountPath = f.InContainer, ReadOnly = !f.IsWritable })],
        };

        Probe Check(string path, int seconds, int failures) => new()
        {
            HttpGet = new HTTPGetAction { Host = health.Host, Port = health.Port, Path = path, Scheme = health.Scheme.ToUpperInvariant() },
            PeriodSeconds = seconds,
            TimeoutSeconds = 15,
            FailureThreshold = failures,
        };
    }

    private static string Translate(string flag, Folder folder) =>
        flag.Split('=', 2) is [var name, var value] && (value + "/").StartsWith(folder.OnNode + "/", StringComparison.Ordinal)
            ? $"{name}={folder.InContainer}{value[folder.OnNode.Length..]}"
            : flag;

    private static IEnumerable<Folder> FoldersOf(ProcessSpec process, ClusterPaths paths)
    {
        var certificates = new Folder("k8s-certs", paths.Pki, "/etc/kubernetes/pki");
        var kubeconfigs = new Folder("kubeconfigs", paths.Conf, "/etc/kubernetes/conf");
        var timeZones = new Folder("time-zones", "/usr/share/zoneinfo", "/usr/share/zoneinfo");
        return process.Kind switch
        {
            ProcessKind.Store =>
            [
                new("etcd-data", Path.Combine(paths.Root, process.Name), "/var/lib/etcd", IsWritable: true),
                new("etcd-backups", paths.Backups, "/var/lib/etcd-backups", IsWritable: true),
                new("etcd-certs", paths.PkiFile("etcd"), "/etc/kubernetes/pki/etcd"),
            ],
            ProcessKind.ApiServer => [certificates, timeZones, new("ca-certs", "/etc/ssl/certs", "/etc/ssl/certs")],
            ProcessKind.ControllerManager => [certificates, kubeconfigs, timeZones],
            _ => [kubeconfigs],
        };
    }
}
