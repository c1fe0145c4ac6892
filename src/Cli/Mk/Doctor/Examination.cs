using MiniKube.Cli.Mk.Doctor.Checks;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>Every check, one line each, and what they find.</summary>
public static class Examination
{
    /// <summary>The checks of <c>mk up</c>, which need no cluster.</summary>
    public static Check MachineIsFit { get; } =
        new("this machine can run the cluster", "MachineNotFit", MachineChecks.IsFit) { Layer = Layer.Processes };

    /// <summary>The checks of <c>mk status</c>: the causes that its tables do not show.</summary>
    private static readonly string[] OfStatus =
    [
        "MachineAddressLost", "ClockOutsideCertificates", "MachineRemoved", "JoinUnfinished", "CertificateDamaged", "etcdMemberDamaged",
        "ControlPlaneFrozen", "AddonDown", "ServicesUnreachable", "NamesDoNotResolve", "MachinePackagesChanged", "NodeDeleted",
        "NodeRefusesPods", "MachineNotReady", "MachineDiskSick", "PodNotRunning", "ContainerRestarting", "WarningRepeats",
        "MachineUnitFailed", "LimitReached",
    ];

    /// <summary>Causes come before their symptoms.</summary>
    public static IReadOnlyList<Check> Checks { get; } =
    [
        .. OfFoundations,
        .. OfProcesses.Select(c => c with { Layer = Layer.Processes }),
        .. OfTraffic.Concat(OfRisks).Select(c => c with { Layer = Layer.Objects }),
        .. OfSymptoms.Select(c => c with { Layer = Layer.Objects, IsUnexplained = true }),
    ];

    private static Check[] OfFoundations =>
    [
        new("this machine has its address", "MachineAddressLost", IdentityChecks.HasItsAddress) { Applies = HasMachines },
        new("the clock fits the certificates", "ClockOutsideCertificates", IdentityChecks.ClockFitsCertificates),
        new("no machine was removed", "MachineRemoved", MembershipChecks.NoneWasRemoved)
        { Layer = Layer.Membership, Applies = f => f.Machines.Any(m => m.IsRemoved) },
        new("all joins have finished", "JoinUnfinished", MembershipChecks.JoinsHaveFinished)
        { Layer = Layer.Membership, Applies = f => f.Unfinished is not null || f.Machines.Any(m => m.IsJoining) },
        new("the certificate files are intact", "CertificateDamaged", IdentityChecks.CertificatesAreIntact) { Layer = Layer.Files },
        new("no certificate expires soon", "KubeClientCertificateExpiration", DataChecks.CertificatesAreValid)
        { Layer = Layer.Files, FindGap = f => f.CertificateFiles.Any(c => c.Start > f.Now) ? "the clock is in doubt" : null },
        new("the store's members have their data", "etcdMemberDamaged", MembershipChecks.StoresHaveTheirData)
        { Layer = Layer.Files, FindGap = DataChecks.SilentMembers },
    ];

    private static Check[] OfProcesses =>
    [
        new("the machines' disks take writes", "MachineDiskSick", DiskChecks.TakeWrites)
        { Applies = HasMachines, FindGap = DiskChecks.Untried },
        MachineIsFit,
        new("the programs that pods need are installed and current", "MachinePackagesChanged", MachineChecks.PackagesAreInPlace),
        new("the kernel has the features that pods need", "KernelFeatureMissing", MachineChecks.KernelIsComplete),
        new("the limits on files and processes are high enough", "MachineLimitTooLow", MachineChecks.LimitsAreHighEnough),
        new("all machines respond", "MachineDown", MachineSetChecks.AllRespond) { Applies = HasMachines, FindGap = UnseenControlPlane },
        new("the control plane accepts changes", "ControlPlaneFrozen", ControlPlaneChecks.AcceptsChanges)
        { FindGap = f => f.ApiFailure.Length > 0 ? "the API does not respond" : null },
        new("every node has its Node", "NodeDeleted", NodeChecks.AreRegistered, f => f.Objects is not null),
        new("all processes are healthy", "TargetDown", ControlPlaneChecks.ProcessesAreHealthy) { FindGap = SilentMachines },
        new("the machines' clocks agree", "MachineClockSkew", MachineSetChecks.ClocksAgree)
        { Applies = HasSeveralMachines, FindGap = SilentMachines },
        new("the control plane has no CPU limits", "ControlPlaneCPULimited", ControlPlaneChecks.HasNoCpuLimits),
        new("the store's disks have space", "etcdDiskLowSpace", DataChecks.DisksHaveSpace) { FindGap = DataChecks.SilentMembers },
        new("the store is well below its size limit", "etcdDatabaseQuotaLowSpace", DataChecks.QuotaHasSpace)
        { FindGap = DataChecks.SilentMembers },
        new("the store's disks are fast", "etcdHighFsyncDurations", DataChecks.DisksAreFast) { FindGap = DataChecks.SilentMembers },
    ];

    private static Check[] OfTraffic =>
    [
        new("the API responds", "KubeAPIDown", ControlPlaneChecks.ApiResponds, f => f.Objects is not null || f.ApiFailure.Length > 0),
        new("no node evicts or refuses pods", "NodeRefusesPods", NodeChecks.TakePods, f => f.Objects is not null)
        { FindGap = f => SilentMachines(f) ?? StaleObjects(f) },
        new("all nodes are Ready", "MachineNotReady", MachineSetChecks.NodesAreReady,
            f => HasMachines(f) ? f.Machines.All(m => m.IsReady is not null) : HasApi(f))
        { FindGap = f => SilentMachines(f) ?? StaleObjects(f) },
        new("the pod network carries small and large packets between all machines", "PodNetworkBroken", PodNetworkChecks.CarriesPackets,
            f => f.PodNetwork is not null)
        { Applies = HasSeveralMachines, FindGap = SilentMachines },
        new("a Service answers on each node", "ServicesUnreachable", ServiceChecks.ServicesAnswer, HasTrials)
        { FindGap = ServiceChecks.UntriedServices },
        new("required webhooks are reachable", "WebhookUnreachable", ControlPlaneChecks.WebhooksAreReachable, HasApi),
        new("the add-ons run", "AddonDown", AddonChecks.AddonsRun, f => f.Objects is not null)
        { FindGap = f => SilentMachines(f) ?? StaleObjects(f) },
        new("a name resolves on each node", "NamesDoNotResolve", ServiceChecks.NamesResolve, HasTrials)
        { Applies = AddonChecks.HasDns, FindGap = ServiceChecks.UntriedNames },
        new("the cluster's DNS gets answers from upstream", "NoUpstreamAnswers", NameServerChecks.UpstreamsAnswer, HasTrials)
        { Applies = AddonChecks.HasDns, FindGap = NameServerChecks.Untried },
        new("the metrics API answers for each node", "MetricsMissing", AddonChecks.MetricsAnswer, f => f.Metrics is not null)
        { Applies = AddonChecks.HasMetrics, FindGap = AddonChecks.UnmeasuredNodes },
        new("the gateway accepts its Ingresses", "IngressNotServed", AddressChecks.IngressesAreServed)
        { Applies = f => f.Api?.Ingresses.Count > 0 && !f.Spec.IsDisabled(AddonPods.Gateway.Part) },
        new("published addresses answer", "AddressUnreachable", AddressChecks.AddressesAnswer, HasTrials)
        { Applies = f => f.Api?.GatewayAddresses is null || PublishedAddresses.Of(f).Count > 0, FindGap = AddressChecks.UntriedAddresses },
        new("no host port hides a program of its machine", "HostPortHidesProgram", AddressChecks.HostPortsHideNothing)
        { Applies = f => AddressChecks.PortTrials(f).Any(), FindGap = f => ServiceChecks.Untried(AddressChecks.PortTrials(f)) },
        new("the volumes match the folders on the nodes", "VolumeFolderMismatch", VolumeChecks.MatchFolders, HasApi)
        { Applies = f => f.Folders is not null, FindGap = VolumeChecks.UnreadNodes },
        new("no pod is stuck in deletion", "PodStuckTerminating", DeletionChecks.PodsAreDeleted, HasApi),
        new("no namespace is stuck in deletion", "NamespaceStuckTerminating", DeletionChecks.NamespacesAreDeleted, HasApi),
    ];

    private static Check[] OfSymptoms =>
    [
        new("a new pod starts on each node", "NewPodsDoNotStart", NodeChecks.StartPods, f => f.PodStarts is not null)
        { FindGap = NodeChecks.UntriedNodes },
        new("every pod that should run does", "PodNotRunning", PodChecks.PodsRun, HasApi)
        { FindGap = f => SilentMachines(f) ?? StaleObjects(f) ?? PodChecks.UnreadyPods(f) },
        new("no container keeps restarting", "ContainerRestarting", SymptomChecks.NoContainerRestarts, HasApi) { FindGap = StaleObjects },
        new("no warning repeats", "WarningRepeats", SymptomChecks.NoWarningRepeats, HasApi) { FindGap = StaleObjects },
        new("no unit or mount has failed", "MachineUnitFailed", SymptomChecks.NoUnitHasFailed)
        { Applies = HasMachines, FindGap = SymptomChecks.UnexaminedMachines },
        new("none of MiniKube's limits has acted", "LimitReached", SymptomChecks.NoLimitActs, f => HasApi(f) && f.Kind.CanTry(f))
        { FindGap = SymptomChecks.UnexaminedMachines },
    ];

    private static Check[] OfRisks =>
    [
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
        new("workloads are not all in one namespace", "EverythingInOneNamespace", WorkloadChecks.UseNamespaces, HasApi),
        new("Deployments have autoscalers", "DeploymentWithFixedReplicas", WorkloadChecks.DeploymentsAreAutoscaled, HasApi),
    ];

    public static IReadOnlyList<CheckResult> Of(Facts facts) =>
        Run(Checks.Where(c => facts.Kind.Includes(c.Alert)), facts);

    /// <summary>What does not work now, without the symptoms.</summary>
    internal static List<Finding> ForStatus(Facts facts) =>
    [
        .. Run(Checks.Where(c => OfStatus.Contains(c.Alert)), facts).SelectMany(r => r.Findings)
            .Where(f => f is { Severity: Severity.Error, IsSymptom: false }),
    ];

    private static List<CheckResult> Run(IEnumerable<Check> checks, Facts facts)
    {
        var results = checks.Where(c => c.Applies?.Invoke(facts) != false).Select(c => Run(c, facts)).ToList();
        var blocked = results.Find(r => r.Findings.Any(f => f.IsBlocking))?.Check.Layer;
        return results.ConvertAll(r =>
            r.Check.Layer > blocked ? r with { Findings = [.. r.Findings.Select(f => f with { IsSymptom = true })] } : r);
    }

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

    private static bool HasTrials(Facts facts) => facts.Trials is not null;

    private static bool HasSeveralMachines(Facts facts) => facts.Machines.Count > 1;

    private static bool HasMachines(Facts facts) => facts.Machines.Count > 0;

    /// <summary>On machines, the control plane runs workloads by design, and each of its machines has a standby of everything.</summary>
    private static bool IsLocal(Facts facts) => !HasMachines(facts);

    private static bool HasApi(Facts facts) => facts.Api is not null;
}
