using MiniKube.Cli.Mk.Doctor.Checks;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>Every check, one line each, and what they find.</summary>
public static class Examination
{
    /// <summary>The checks of <c>mk up</c>, which need no cluster.</summary>
    public static Check MachineIsFit { get; } = new("this machine can run the cluster", "MachineNotFit", MachineChecks.IsFit);

    /// <summary>The checks of a simulated cluster, which has no redundancy, backups or containers, and needs nothing of the machine.
    /// </summary>
    private static readonly string[] OfSimulation =
    [
        "ControlPlaneFrozen", "TargetDown", "WebhookUnreachable", "PodNotRunning", "PodStuckTerminating", "NamespaceStuckTerminating",
        "KubeClientCertificateExpiration", "DefaultAccountIsAdmin", "PasswordInConfigMap",
    ];

    public static IReadOnlyList<Check> Checks { get; } =
    [
        new("the control plane accepts changes", "ControlPlaneFrozen", ControlPlaneChecks.AcceptsChanges),
        new("the API responds", "KubeAPIDown", ControlPlaneChecks.ApiResponds,
            f => HasApi(f) || f.IsWorker || f.ApiFailure.Length > 0),
        new("all machines respond", "MachineDown", MachineSetChecks.AllRespond) { Applies = HasMachines },
        new("all nodes are Ready", "MachineNotReady", MachineSetChecks.NodesAreReady, f => f.Machines.All(m => m.IsReady is not null))
        {
            Applies = HasMachines,
        },
        new("the pod network carries small and large packets between all machines", "PodNetworkBroken", PodNetworkChecks.CarriesPackets,
            f => f.PodNetwork is not null)
        {
            Applies = f => f.Machines.Count > 1,
        },
        new("the machines' clocks agree", "MachineClockSkew", MachineSetChecks.ClocksAgree) { Applies = HasMachines },
        new("all machines run the same version", "MachineVersionSkew", MachineSetChecks.VersionsAgree) { Applies = HasMachines },
        new("all processes are healthy", "TargetDown", ControlPlaneChecks.ProcessesAreHealthy),
        new("required webhooks are reachable", "WebhookUnreachable", ControlPlaneChecks.WebhooksAreReachable, HasApi),
        new("no pod is crashing or unable to start", "PodNotRunning", WorkloadChecks.PodsRun, HasApi),
        new("no pod is stuck in deletion", "PodStuckTerminating", DeletionChecks.PodsAreDeleted, HasApi),
        new("no namespace is stuck in deletion", "NamespaceStuckTerminating", DeletionChecks.NamespacesAreDeleted, HasApi),
        new("the store has several members", "etcdSingleMember", ControlPlaneChecks.StoreIsReplicated),
        new("the store has an odd number of members", "etcdEvenMembers", MachineSetChecks.MembersAreOdd) { Applies = HasMachines },
        new("a standby exists for every component", "ControlPlaneWithoutStandby", ControlPlaneChecks.HasStandby) { Applies = IsLocal },
        new("the control plane has no CPU limits", "ControlPlaneCPULimited", ControlPlaneChecks.HasNoCpuLimits),
        new("a recent backup has passed a test restore", "etcdBackupNotProven", DataChecks.HasProvenBackup, f => !f.AreBackupsHidden),
        new("the store's disks have space", "etcdDiskLowSpace", DataChecks.DisksHaveSpace),
        new("the store is well below its size limit", "etcdDatabaseQuotaLowSpace", DataChecks.QuotaHasSpace),
        new("the store's disks are fast", "etcdHighFsyncDurations", DataChecks.DisksAreFast),
        new("no certificate expires soon", "KubeClientCertificateExpiration", DataChecks.CertificatesAreValid),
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
        MachineIsFit,
        new("the kernel has the features that pods need", "KernelFeatureMissing", MachineChecks.KernelIsComplete),
        new("the limits on files and processes are high enough", "MachineLimitTooLow", MachineChecks.LimitsAreHighEnough),
    ];

    public static IReadOnlyList<CheckResult> Of(Facts facts) =>
    [
        .. Checks.Where(c => c.Applies?.Invoke(facts) != false && (!facts.IsSimulated || OfSimulation.Contains(c.Alert)))
            .Select(c => c.IsPossible?.Invoke(facts) == false ? new CheckResult(c, false, []) : new(c, true, [.. c.Find(facts)])),
    ];

    private static bool HasMachines(Facts facts) => facts.Machines.Count > 0;

    /// <summary>On machines, the control plane runs workloads by design, and each of its machines has a standby of everything.</summary>
    private static bool IsLocal(Facts facts) => !HasMachines(facts);

    private static bool HasApi(Facts facts) => facts.Api is not null;
}
