namespace MiniKube.Node.Kubelet.Model;

/// <summary>The buckets of the original kubelet's histograms, in seconds.</summary>
internal static class DurationBuckets
{
    public static double[] Default => [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

    public static double[] PodStart =>
        [0.5, 1, 2, 3, 4, 5, 6, 8, 10, 20, 30, 45, 60, 120, 180, 240, 300, 360, 480, 600, 900, 1200, 1800, 2700, 3600];

    public static double[] Runtime => [0.005, 0.0125, .. Enumerable.Range(0, 12).Select(i => 0.03125 * Math.Pow(2.5, i))];
}
