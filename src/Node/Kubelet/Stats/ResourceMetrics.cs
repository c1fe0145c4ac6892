using System.Globalization;
using System.Text;

namespace MiniKube.Node.Kubelet.Stats;

/// <summary>Writes <c>/metrics/resource</c>. Samples carry the time of their measurement, from which metrics servers compute rates.
/// </summary>
public static class ResourceMetrics
{
    private const string Error = "resource_scrape_error";

    /// <summary>The response when nothing could be measured.</summary>
    public static string Failed => ErrorText(1);

    public static string Render(IReadOnlyList<CgroupSample> samples)
    {
        var text = new StringBuilder();
        // A pod that is being removed can have the name of its successor.
        var latest = samples.Where(s => s.Counters is not null).OrderByDescending(s => s.Started).ToList();
        var containers = latest.Where(s => s.Container.Length > 0).DistinctBy(Labels).ToList();
        Usage("container", containers);
        Family("container_start_time_seconds", "gauge", "Start of the container, in Unix time.", containers,
            s => s.Started.ToUnixTimeMilliseconds() / 1e3);
        Usage("pod", [.. latest.Where(s => s.IsPod).DistinctBy(Labels)]);
        Usage("node", latest.FindAll(s => s.Id == CgroupSample.NodeId));
        return text.Append(ErrorText(0)).ToString();

        void Usage(string kind, List<CgroupSample> all)
        {
            Family($"{kind}_cpu_usage_seconds_total", "counter", $"CPU time of the {kind}.", all, s => s.Counters!.CpuNanoseconds / 1e9);
            Family($"{kind}_memory_working_set_bytes", "gauge", $"Working set of the {kind}.", all, s => s.Counters!.WorkingSet);
            Family($"{kind}_swap_usage_bytes", "gauge", $"Swap in use by the {kind}.", all, s => s.Counters!.Swap);
        }

        void Family(string name, string type, string help, List<CgroupSample> all, Func<CgroupSample, double> value)
        {
            if (all.Count > 0) text.Append(Header(name, type, help));
            foreach (var s in all)
                text.Append(CultureInfo.InvariantCulture, $"{name}{Labels(s)} {value(s):R} {s.Measured.ToUnixTimeMilliseconds()}\n");
        }
    }

    private static string ErrorText(int value) =>
        $"{Header(Error, "gauge", "1 if the containers could not be measured, otherwise 0.")}{Error} {value}\n";

    private static string Header(string name, string type, string help) => $"# HELP {name} {help}\n# TYPE {name} {type}\n";

    /// <summary>The names of objects need no escapes.</summary>
    private static string Labels(CgroupSample s) =>
        s.Container.Length > 0 ? $"{{container=\"{s.Container}\",namespace=\"{s.Namespace}\",pod=\"{s.Pod}\"}}"
        : s.IsPod ? $"{{namespace=\"{s.Namespace}\",pod=\"{s.Pod}\"}}"
        : "";
}
