namespace MiniKube.Node.Kubelet.Containers;

/// <summary>The paths that an ordinary container can neither read nor write. They replace the runtime's own list.</summary>
public static class MaskedPaths
{
    private static readonly string[] Fixed =
        ["/proc/asound", "/proc/acpi", "/proc/interrupts", "/proc/kcore", "/proc/keys", "/proc/latency_stats", "/proc/timer_list",
         "/proc/timer_stats", "/proc/sched_debug", "/proc/scsi", "/sys/firmware", "/sys/devices/virtual/powercap"];

    /// <param name="cpus">The folder in which the kernel describes the CPUs.</param>
    public static IReadOnlyList<string> Find(string cpus) =>
    [
        .. Fixed,
        .. (Directory.Exists(cpus) ? Directory.GetDirectories(cpus, "cpu*") : [])
            .Select(cpu => Path.Combine(cpu, "thermal_throttle")).Where(Directory.Exists),
    ];
}
