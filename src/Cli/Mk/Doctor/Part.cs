using static MiniKube.Cli.Mk.Doctor.Part;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>What a finding is about. A part depends only on earlier parts, so this is also the order of the findings.</summary>
internal enum Part
{
    /// <summary>The address and the clock of the doctor's own machine.</summary>
    Identity,
    Link,
    DefaultRoute,
    Membership,
    Mount,

    /// <summary>Whether anything runs on the doctor's own machine.</summary>
    Start,
    Disk,
    Certificates,
    Software,

    /// <summary>A service of the machine that the cluster may be waiting for, such as D-Bus or the journal.</summary>
    SystemService,
    StoreData,
    StorePath,

    /// <summary>Whether the cluster accepts changes.</summary>
    ControlPlane,
    Machine,
    Agent,

    /// <summary>A process of the control plane that does not run, or that <c>mk</c> has broken.</summary>
    Process,

    /// <summary>The same for the runtime, the kubelet, the proxy and the balancer of a node.</summary>
    NodeProcess,

    /// <summary>A path between machines that loses large packets. Connections over it open, and then hang.</summary>
    PacketSize,

    /// <summary>A connection to an API server, a kubelet, an agent, or the client port of the store.</summary>
    Connection,
    NodeObject,

    /// <summary>A process that runs, and reports that it is not healthy.</summary>
    ProcessHealth,
    Api,
    Node,
    PodNetwork,
    Volume,

    /// <summary>What a machine finds wrong with a pod that looks well: its link, its processes or its mounts.</summary>
    Sandbox,
    Addon,
    Services,
    Names,
    Upstream,
    Webhook,
    NewPods,
    PodEnd,
    Pod,

    /// <summary>What clients are served: published addresses, Services and the metrics API.</summary>
    Serving,
    Workload,

    /// <summary>What matters only later, such as backups and free space.</summary>
    Upkeep,
}

/// <summary>Which parts a part needs. These are direct needs: a fault explains a later part only if the parts between them fail too, or
/// if it is listed for that part.</summary>
internal static class Dependencies
{
    /// <summary>Nothing on a machine works reliably without these.</summary>
    private static readonly Part[] Foundations = [Identity, Link, DefaultRoute, Membership, Mount, Start, Disk];

    private static readonly Part[] OfPods = [NodeProcess, ProcessHealth, NodeObject, Node];

    /// <summary>A Service sends its clients to pods on any node.</summary>
    private static readonly Part[] OfTraffic = [DefaultRoute, Machine, NodeProcess, NodeObject, Node, PacketSize, PodNetwork, Sandbox];

    /// <summary>Whether a fault of <paramref name="needed"/> explains one of <paramref name="part"/> on the same node.</summary>
    public static bool NeedsOnItsNode(this Part part, Part needed) => needed < part && (Foundations.Contains(needed) || part switch
    {
        Machine or Agent or Connection => needed is Certificates,
        Process or NodeProcess => needed is Certificates or Software or Machine,
        ProcessHealth or Api => needed is Certificates or Software or StorePath or ControlPlane or Machine or Process or NodeProcess
            or PacketSize or Connection or NodeObject or ProcessHealth,
        _ when needed is ControlPlane or Machine or Api => true,
        NewPods or PodEnd when needed is SystemService => true,
        Node => needed is Software or PacketSize or Connection || OfPods.Contains(needed),
        PodNetwork => needed is NodeProcess or NodeObject,
        Sandbox => needed is Volume,
        Addon or NewPods or PodEnd or Pod => needed is Software or Volume or Sandbox || OfPods.Contains(needed),
        Services => needed is Connection,
        Names => needed is Services,
        Upstream => needed is Names,
        Serving => needed is Connection or Services,
        _ => false,
    });

    /// <summary>Whether a fault of <paramref name="needed"/> on any node explains one of <paramref name="part"/>.</summary>
    public static bool NeedsEverywhere(this Part part, Part needed) => needed < part && part switch
    {
        Start => needed is Mount,
        ControlPlane => needed is DefaultRoute or Membership or Mount or Disk or Certificates or StoreData or StorePath,
        Machine or Agent => needed is DefaultRoute,
        Services => OfTraffic.Contains(needed),
        Names or Upstream => needed is Addon || OfTraffic.Contains(needed),
        Addon or Webhook => needed is Machine or Node,
        Serving => needed is Addon or Pod || OfTraffic.Contains(needed),
        Workload => needed is Webhook or PodEnd,
        _ => false,
    };
}
