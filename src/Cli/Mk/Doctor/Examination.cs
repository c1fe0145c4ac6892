using MiniKube.Cli.Mk.Doctor.Checks;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>Every check, one line each, and what they find. The list that a check is in gives its findings their <see cref="Role"/>.
/// </summary>
public static class Examination
{
    /// <summary>The checks of <c>mk up</c>, which need no cluster.</summary>
    public static Check MachineIsFit { get; } =
        new("this machine can run the cluster", "MachineNotFit", MachineChecks.IsFit) { Role = Role.Cause, Part = Part.Software };

    public static IReadOnlyList<Check> Checks { get; } =
    [
        .. HarmsOfMachines.Concat(HarmsOfTraffic).Concat(HarmsOfPods).Select(c => c with { Role = Role.Harm })
            .Concat(Causes.Select(c => c with { Role = Role.Cause }))
            .Concat(Risks.Select(c => c with { Role = Role.Risk }))
            .Concat(Remarks.Select(c => c with { Role = Role.Remark }))
            .OrderBy(c => c.Part),
    ];

    private static Check[] HarmsOfMachines =>
    [
        new("no machine was removed", "MachineRemoved", MembershipChecks.NoneWasRemoved)
        { Part = Part.Membership, Applies = f => f.Machines.Any(m => m.IsRemoved) },
        new("all joins have finished", "JoinUnfinished", MembershipChecks.JoinsHaveFinished)
        { Part = Part.Membership, Applies = f => f.Unfinished is not null || f.Machines.Any(m => m.IsJoining) },
        new("the machines' disks take writes", "MachineDiskSick", DiskChecks.TakeWrites)
        { Part = Part.Disk, Applies = HasMachines, FindGap = DiskChecks.Untried },
        new("the programs that pods need are installed and current", "MachinePackagesChanged", MachineChecks.PackagesAreInPlace)
        { Part = Part.Software },
        new("the store's members have their data", "etcdMemberDamaged", MembershipChecks.StoresHaveTheirData)
        { Part = Part.StoreData, FindGap = DataChecks.SilentMembers },
        new("the control plane accepts changes", "ControlPlaneFrozen", ControlPlaneChecks.AcceptsChanges)
        { Part = Part.ControlPlane, FindGap = f => f.ApiFailure.Length > 0 ? "the API does not respond" : null },
        new("all machines respond", "MachineDown", MachineSetChecks.AllRespond)
        { Part = Part.Machine, Applies = HasMachines, FindGap = UnseenControlPlane },
        new("all processes are healthy", "TargetDown", ControlPlaneChecks.ProcessesAreHealthy)
        { Part = Part.Process, FindGap = SilentMachines },
        new("the cluster's processes reach each other", "ControlPlanePathBroken", PathChecks.AreOpen)
        { Part = Part.Connection, Applies = f => f.Paths.Count > 0, FindGap = f => SilentMachines(f) ?? PathChecks.Untried(f) },
        new("every node has its Node", "NodeDeleted", NodeChecks.AreRegistered, HasObjects) { Part = Part.NodeObject },
        new("the API responds", "KubeAPIDown", ControlPlaneChecks.ApiResponds, f => HasObjects(f) || f.ApiFailure.Length > 0)
        { Part = Part.Api },
        new("no node evicts or refuses pods", "NodeRefusesPods", NodeChecks.TakePods, HasObjects)
        { Part = Part.Node, FindGap = f => SilentMachines(f) ?? StaleObjects(f) },
        new("all nodes are Ready", "MachineNotReady", MachineSetChecks.NodesAreReady,
            f => HasMachines(f) ? f.Machines.All(m => m.IsReady is not null) : HasApi(f))
        { Part = Part.Node, FindGap = f => SilentMachines(f) ?? StaleObjects(f) },
        new("each machine has a route to the outside", "DefaultRouteLost", UplinkChecks.HaveDefaultRoutes)
        { Part = Part.DefaultRoute, Applies = HasMachines, FindGap = SymptomChecks.UnexaminedMachines },
    ];

    private static Check[] HarmsOfTraffic =>
    [
        new("the pod network carries small and large packets between all machines", "PodNetworkBroken", PodNetworkChecks.CarriesPackets,
            f => f.PodNetwork is not null)
        { Part = Part.PodNetwork, Applies = HasSeveralMachines, FindGap = SilentMachines },
        new("the pods of all nodes reach each other", "NodePathBroken", PodNetworkChecks.ConnectsLocalNodes, HasTrials)
        { Part = Part.PodNetwork, Applies = IsLocal, FindGap = PodNetworkChecks.UntriedLocalNodes },
        new("the add-ons run", "AddonDown", AddonChecks.AddonsRun, HasObjects)
        { Part = Part.Addon, FindGap = f => SilentMachines(f) ?? StaleObjects(f) },
        new("a Service answers on each node", "ServicesUnreachable", ServiceChecks.ServicesAnswer, HasTrials)
        { Part = Part.Services, FindGap = ServiceChecks.UntriedServices },
        new("a name resolves on each node", "NamesDoNotResolve", ServiceChecks.NamesResolve, HasTrials)
        { Part = Part.Names, Applies = AddonChecks.HasDns, FindGap = ServiceChecks.UntriedNames },
        new("the cluster's DNS gets answers from upstream", "NoUpstreamAnswers", NameServerChecks.UpstreamsAnswer, HasTrials)
        { Part = Part.Upstream, Applies = AddonChecks.HasDns, FindGap = NameServerChecks.Untried },
        new("required webhooks are reachable", "WebhookUnreachable", ControlPlaneChecks.WebhooksAreReachable, HasApi)
        { Part = Part.Webhook },
        new("the metrics API answers for each node", "MetricsMissing", AddonChecks.MetricsAnswer, f => f.Metrics is not null)
        { Part = Part.Serving, Applies = AddonChecks.HasMetrics, FindGap = AddonChecks.UnmeasuredNodes },
        new("the gateway accepts its Ingresses", "IngressNotServed", AddressChecks.IngressesAreServed)
        { Part = Part.Serving, Applies = f => f.Api?.Ingresses.Count > 0 && !f.Spec.IsDisabled(AddonPods.Gateway.Part) },
        new("published Services have pods", "ServiceWithoutPods", AddressChecks.PublishedServicesHavePods, HasApi) { Part = Part.Serving },
        new("published addresses answer", "AddressUnreachable", AddressChecks.AddressesAnswer, HasTrials)
        {
            Part = Part.Serving,
            Applies = f => f.Api?.GatewayAddresses is null || PublishedAddresses.Of(f).Count > 0,
            FindGap = AddressChecks.UntriedAddresses,
        },
        new("none of MiniKube's limits has acted", "LimitReached", SymptomChecks.NoLimitActs, f => HasApi(f) && f.CanTry)
        { FindGap = SymptomChecks.UnexaminedMachines },
    ];

    private static Check[] HarmsOfPods =>
    [
        new("each pod has its link, its processes and its volumes", "PodBroken", SandboxChecks.AreIntact, HasObjects)
        { Part = Part.Sandbox, FindGap = SandboxChecks.Uninspected },
        new("a new pod starts on each node", "NewPodsDoNotStart", NodeChecks.StartPods, f => f.PodStarts is not null)
        { Part = Part.NewPods, FindGap = NodeChecks.UntriedNodes },
        new("no pod is stuck in deletion", "PodStuckTerminating", DeletionChecks.PodsAreDeleted, HasApi) { Part = Part.PodEnd },
        new("every pod that should run does", "PodNotRunning", PodChecks.PodsRun, HasApi)
        { Part = Part.Pod, FindGap = f => SilentMachines(f) ?? StaleObjects(f) ?? PodChecks.UnreadyPods(f) },
        new("no container keeps restarting", "ContainerRestarting", SymptomChecks.NoContainerRestarts, HasApi)
        { Part = Part.Pod, FindGap = StaleObjects },
        new("no namespace is stuck in deletion", "NamespaceStuckTerminating", DeletionChecks.NamespacesAreDeleted, HasApi)
        { Part = Part.Workload },
    ];

    private static Check[] Causes =>
    [
        new("this machine has its address", "MachineAddressLost", IdentityChecks.HasItsAddress)
        { Part = Part.Identity, Applies = HasMachines },
        new("the clock fits the certificates", "ClockOutsideCertificates", IdentityChecks.ClockFitsCertificates) { Part = Part.Identity },
        new("this machine's network device is up", "MachineLinkDown", UplinkChecks.LinkIsUp) { Part = Part.Link, Applies = HasMachines },
        new("the cluster's disks are mounted", "MachineMountMissing", DiskChecks.AreMounted)
        { Part = Part.Mount, Applies = HasMachines, FindGap = SymptomChecks.UnexaminedMachines },
        new("the certificate files are intact", "CertificateDamaged", IdentityChecks.CertificatesAreIntact) { Part = Part.Certificates },
        new("no certificate expires soon", "KubeClientCertificateExpiration", DataChecks.CertificatesAreValid)
        { Part = Part.Certificates, FindGap = f => f.CertificateFiles.Any(c => c.Start > f.Now) ? "the clock is in doubt" : null },
        MachineIsFit,
        new("no service of a machine is stopped", "MachineServiceStopped", MachineChecks.ServicesRun)
        { Part = Part.SystemService, Applies = HasMachines, FindGap = SymptomChecks.UnexaminedMachines },
        new("the kernel has the features that pods need", "KernelFeatureMissing", MachineChecks.KernelIsComplete) { Part = Part.Software },
        new("the volumes match the folders on the nodes", "VolumeFolderMismatch", VolumeChecks.MatchFolders, HasApi)
        { Part = Part.Volume, Applies = f => f.Folders is not null, FindGap = VolumeChecks.UnreadNodes },
    ];

    private static Check[] Remarks =>
    [
        new("no unit or mount has failed", "MachineUnitFailed", SymptomChecks.NoUnitHasFailed)
        { Applies = HasMachines, FindGap = SymptomChecks.UnexaminedMachines },
        new("workloads are not all in one namespace", "EverythingInOneNamespace", WorkloadChecks.UseNamespaces, HasApi),
        new("Deployments have autoscalers", "DeploymentWithFixedReplicas", WorkloadChecks.DeploymentsAreAutoscaled, HasApi),
    ];

    private static Check[] Risks =>
    [
        new("no warning repeats", "WarningRepeats", SymptomChecks.NoWarningRepeats, HasApi) { FindGap = StaleObjects },
        new("the limits on files and processes are high enough", "MachineLimitTooLow", MachineChecks.LimitsAreHighEnough),
        new("the machines' clocks agree", "MachineClockSkew", MachineSetChecks.ClocksAgree)
        { Applies = HasSeveralMachines, FindGap = SilentMachines },
        new("the control plane has no CPU limits", "ControlPlaneCPULimited", ControlPlaneChecks.HasNoCpuLimits),
        new("the store's disks have space", "etcdDiskLowSpace", DataChecks.DisksHaveSpace) { FindGap = DataChecks.SilentMembers },
        new("the store is well below its size limit", "etcdDatabaseQuotaLowSpace", DataChecks.QuotaHasSpace)
        { FindGap = DataChecks.SilentMembers },
        new("the store's disks are fast", "etcdHighFsyncDurations", DataChecks.DisksAreFast) { FindGap = DataChecks.SilentMembers },
        new("no host port hides a program of its machine", "HostPortHidesProgram", AddressChecks.HostPortsHideNothing)
        { Applies = f => AddressChecks.PortTrials(f).Any(), FindGap = f => ServiceChecks.Untried(AddressChecks.PortTrials(f)) },
        new("all machines run the same version", "MachineVersionSkew", MachineSetChecks.VersionsAgree)
        { Applies = HasSeveralMachines, FindGap = SilentMachines },
        new("the store has several members", "etcdSingleMember", ControlPlaneChecks.StoreIsReplicated) { FindGap = UnseenControlPlane },
        new("the store has an odd number of members", "etcdEvenMembers", MachineSetChecks.MembersAreOdd)
        { Applies = HasMachines, FindGap = UnseenControlPlane },
        new("a standby exists for every component", "ControlPlaneWithoutStandby", ControlPlaneChecks.HasStandby) { Applies = IsLocal },
        new("a recent backup has passed a test restore", "etcdBackupNotProven", f => f.AreBackupsHidden ? [] : DataChecks.HasProvenBackup(f))
        { FindGap = f => f.AreBackupsHidden ? "needs sudo, on the machine of the store's leader" : null },
        new("no other cluster has backups in the same place", OtherClusters.Alert, DataChecks.BackupsAreOwn)
        { Applies = f => !f.IsWorker, FindGap = f => f.OtherClusters.WhyUnknown },
        new("default service accounts are not administrators", "DefaultAccountIsAdmin", SecurityChecks.DefaultAccountsAreHarmless, HasApi),
        new("ConfigMaps contain no passwords", "PasswordInConfigMap", SecurityChecks.ConfigMapsHaveNoPasswords, HasApi),
        new("Secrets are encrypted", "SecretsNotEncrypted", SecurityChecks.SecretsAreEncrypted, HasApi),
        new("control-plane nodes are tainted", "ControlPlaneNodeNotTainted", WorkloadChecks.ControlPlaneNodesAreTainted, HasApi)
        {
            Applies = IsLocal,
        },
        new("no workload runs on a control-plane node", "WorkloadOnControlPlaneNode", WorkloadChecks.ControlPlaneNodesAreFree, HasApi)
        {
            Applies = IsLocal,
        },
        new("pods request CPU and memory", "PodWithoutRequests", WorkloadChecks.PodsRequestResources, HasApi),
    ];

    public static IReadOnlyList<CheckResult> Of(Facts facts) =>
        Verdict.Judge([.. Checks.Where(c => facts.Kind.Includes(c.Alert) && c.Applies?.Invoke(facts) != false).Select(c => Run(c, facts))]);

    /// <summary>Without a cluster, whatever would keep one from starting is a harm.</summary>
    internal static IReadOnlyList<CheckResult> OfMachineAlone(Facts facts) =>
        Verdict.Judge([Run(MachineIsFit with { Role = Role.Harm }, facts)]);

    private static CheckResult Run(Check check, Facts facts)
    {
        if (check.IsPossible?.Invoke(facts) == false) return new CheckResult(check, false, []);
        var findings = check.Find(facts).ToList();
        var gap = findings.Count == 0 ? check.FindGap?.Invoke(facts) : null;
        return new CheckResult(check, gap is null, findings) { Gap = gap };
    }

    private static string? SilentMachines(Facts facts) =>
        Advice.List(facts.Machines.Where(m => m.Failure.Length > 0).Select(m => m.Name)) is [_, ..] names ? $"unknown for {names}" : null;

    private static string? UnseenControlPlane(Facts facts) =>
        facts.IsWorker && !facts.Machines.Any(m => m.Machine.IsControlPlane) ? "only the control plane can tell" : null;

    private static string? StaleObjects(Facts facts) => facts.IsFrozen ? "no status can be updated now"
        : facts.Processes.FirstOrDefault(p => p is { Process.Kind: ProcessKind.Kubelet, IsHealthy: false }) is { } kubelet
            ? $"{kubelet.Process.Name} may not be reporting"
            : null;

    private static bool HasObjects(Facts facts) => facts.Objects is not null;

    private static bool HasTrials(Facts facts) => facts.Trials is not null;

    private static bool HasSeveralMachines(Facts facts) => facts.Machines.Count > 1;

    private static bool HasMachines(Facts facts) => facts.Machines.Count > 0;

    /// <summary>On machines, the control plane runs workloads by design, and each of its machines has a standby of everything.</summary>
    private static bool IsLocal(Facts facts) => !HasMachines(facts);

    private static bool HasApi(Facts facts) => facts.Api is not null;
}
