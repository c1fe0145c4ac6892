using MiniKube.ControlPlane.Scheduler;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.Scheduler.Tests;

/// <summary>Short ways to nodes and pods.</summary>
internal static class Make
{
    private static int _uids;

    public static Node Node(string name, string cpu = "4", string memory = "8Gi", int pods = 110, Taint[]? taints = null,
        bool cordoned = false, Dictionary<string, string>? labels = null) =>
            new()
            {
                Metadata = new ObjectMeta { Name = name, Uid = $"uid-{name}", Labels = labels },
                Spec = new NodeSpec { Taints = taints, Unschedulable = cordoned ? true : null },
                Status = new NodeStatus { Allocatable = Amounts(("cpu", cpu), ("memory", memory), ("pods", $"{pods}")) },
            };

    public static Pod Pod(string name, string? cpu = null, string? memory = null, int priority = 0, int hostPort = 0,
        string? node = null) =>
            new()
            {
                Metadata = new ObjectMeta
                {
                    Name = name,
                    Namespace = "default",
                    Uid = $"{name}-{Interlocked.Increment(ref _uids):D6}",
                    Generation = 1,
                },
                Spec = new PodSpec
                {
                    SchedulerName = "default-scheduler",
                    Priority = priority,
                    NodeName = node,
                    Containers =
                    [
                        new Container
                        {
                            Name = "c",
                            Resources = new ResourceRequirements { Requests = Requests(cpu, memory) },
                            Ports = hostPort > 0 ? [new ContainerPort { ContainerPortValue = hostPort, HostPort = hostPort }] : null,
                        },
                    ],
                },
            };

    /// <summary>The same pod with volumes for these claims.</summary>
    public static Pod Using(this Pod pod, params string[] claims) => pod with
    {
        Spec = pod.Spec! with
        {
            Volumes = [.. claims.Select(c => new Volume
            {
                Name = c,
                PersistentVolumeClaim = new PersistentVolumeClaimVolumeSource { ClaimName = c },
            })],
        },
    };

    public static PersistentVolumeClaim Claim(string name, string storageClass = "", string size = "1Gi",
        string mode = "ReadWriteOnce") => new()
        {
            Metadata = new ObjectMeta { Name = name, Namespace = "default", Uid = $"claim-{name}" },
            Spec = new PersistentVolumeClaimSpec
            {
                StorageClassName = storageClass,
                AccessModes = [mode],
                Resources = new VolumeResourceRequirements { Requests = Amounts(("storage", size)) },
            },
        };

    public static PersistentVolumeClaim Bound(PersistentVolumeClaim claim, string volume) => claim with
    {
        Metadata = claim.Metadata! with
        {
            Annotations = new Dictionary<string, string>(claim.Annotations) { [VolumeAnnotations.BindCompleted] = "yes" },
        },
        Spec = claim.Spec! with { VolumeName = volume },
    };

    /// <param name="node">The only node that can reach the volume; null for all.</param>
    public static PersistentVolume Volume(string name, string storageClass = "", string size = "1Gi", string? node = null) => new()
    {
        Metadata = new ObjectMeta { Name = name, Uid = $"volume-{name}" },
        Spec = new PersistentVolumeSpec
        {
            StorageClassName = storageClass,
            AccessModes = ["ReadWriteOnce", "ReadWriteOncePod"],
            Capacity = Amounts(("storage", size)),
            NodeAffinity = node is null ? null : new VolumeNodeAffinity
            {
                Required = new NodeSelector
                {
                    NodeSelectorTerms = [new NodeSelectorTerm
                    {
                        MatchFields = [new NodeSelectorRequirement { Key = "metadata.name", Operator = "In", Values = [node] }],
                    }],
                },
            },
        },
        Status = new PersistentVolumeStatus { Phase = "Available" },
    };

    /// <summary>A class whose claims wait for the first consumer.</summary>
    public static StorageClass Class(string name, string provisioner = "example.com/disk") => new()
    {
        Metadata = new ObjectMeta { Name = name },
        Provisioner = provisioner,
        VolumeBindingMode = "WaitForFirstConsumer",
    };

    public static void PodAdded(this ClusterWatch watch, Pod pod) => watch.PodAdded(Info(pod));

    public static void PodUpdated(this ClusterWatch watch, Pod before, Pod after) => watch.PodUpdated(Info(before), Info(after));

    public static void PodDeleted(this ClusterWatch watch, Pod pod) => watch.PodDeleted(Info(pod));

    /// <summary>A pod as plugins get it, without what the scheduler does not read: see <see cref="NeededFields"/>.</summary>
    public static PodInfo Info(Pod pod) => PodInfo.Of(AsRead(pod));

    /// <inheritdoc cref="Info(Pod)"/>
    public static NodeInfo Info(Node node, params PodInfo[] pods) => NodeInfo.Of(AsRead(node), pods);

    public static T AsRead<T>(T o) => NeededFields.Reader.Read<T>(ApiJson.Serialize(o));

    public static Dictionary<string, Quantity> Amounts(params (string Name, string Amount)[] amounts) =>
        amounts.ToDictionary(a => a.Name, a => new Quantity(a.Amount));

    private static Dictionary<string, Quantity> Requests(string? cpu, string? memory)
    {
        var requests = new Dictionary<string, Quantity>();
        if (cpu is not null) requests["cpu"] = new Quantity(cpu);
        if (memory is not null) requests["memory"] = new Quantity(memory);
        return requests;
    }
}
