using System.Globalization;

namespace MiniKube.Kubelet.Tests;

/// <summary>Reads metrics in the Prometheus text format.</summary>
internal static class Scrape
{
    /// <summary>The value of the only series with this name and these labels; null if there is none.</summary>
    /// <param name="labels">Such as <c>pod=web</c>.</param>
    public static double? Series(this string text, string name, params string[] labels) => text.Split('\n')
        .Select(line => line.Replace("\"", "", StringComparison.Ordinal).Split(' '))
        .Where(words => words[0].Split('{', ',', '}') is var parts && parts[0] == name && !labels.Except(parts).Any())
        .Select(words => (double?)double.Parse(words[1], CultureInfo.InvariantCulture)).SingleOrDefault();
}
