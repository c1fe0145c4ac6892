using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>Whether the machine has what a cluster needs.</summary>
internal static class MachineChecks
{
    /// <summary>What a cluster with some ten nodes and a few hundred pods needs.</summary>
    private static readonly (string Name, long Least, string Why)[] Needed =
    [
        ("nofile", 8192, "Each watch, connection and log file is an open file: API servers refuse connections when there are too many."),
        ("fs.inotify.max_user_instances", 256, "Each kubelet and runtime needs some; they fail with \"too many open files\"."),
        ("fs.inotify.max_user_watches", 16384, "Programs that watch their configuration fail with \"no space left on device\"."),
        ("kernel.pid_max", 32768, "Each container needs several processes and threads."),
    ];

    public static IEnumerable<Finding> IsFit(Facts facts) =>
        facts.Machine.Problems.Where(p => !facts.Machine.PackageChanges.Any(change => change.Title == p.Title)).Select(p => Of(p, facts));

    public static IEnumerable<Finding> PackagesAreInPlace(Facts facts) =>
    [
        .. facts.Machine.PackageChanges.Select(p => Of(p, facts)),
        .. from machine in facts.Machines
           where !machine.IsLocal
           let packages = facts.Checkups.GetValueOrDefault(machine.Name)?.MissingPackages ?? []
           where packages.Count > 0
           select new Finding($"packages are missing on {machine.Name}: {Advice.List(packages)}",
               "Pods or processes cannot start without them.", $"{facts.On(machine.Name)}sudo mk up").At(machine.Name),
    ];

    public static IEnumerable<Finding> ServicesRun(Facts facts) =>
        from machine in facts.Checkups
        from service in machine.Value?.StoppedServices ?? []
        where service?.Pid > 1
        select new Finding($"a signal has stopped {Advice.Quote(service.Unit)} on {machine.Key}",
            "Programs that need this service wait for it.", $"{facts.On(machine.Key)}sudo kill -CONT {service.Pid}").At(machine.Key);

    public static IEnumerable<Finding> KernelIsComplete(Facts facts) => facts.Machine.MissingKernelFeatures.Select(f =>
        new Finding($"the kernel has no {f}", "Pods cannot start, or cannot reach Services.", $"sudo modprobe {f}")
            .At(facts.OwnPlaces()));

    public static IEnumerable<Finding> LimitsAreHighEnough(Facts facts) =>
        from needed in Needed
        where facts.Machine.Limits.TryGetValue(needed.Name, out var limit) && limit < needed.Least
        select new Finding($"{needed.Name} is {facts.Machine.Limits[needed.Name]}, less than {needed.Least}", needed.Why,
            needed.Name != "nofile" ? $"sudo sysctl -w {needed.Name}={needed.Least}"
            : facts.Kind.OpenFilesFix(needed.Least));

    private static Finding Of(MachineProblem p, Facts facts) =>
        new Finding(p.Title, p.Why, p.Fix) { Role = p.IsFatal ? null : Role.Risk }.At(facts.OwnPlaces());
}
