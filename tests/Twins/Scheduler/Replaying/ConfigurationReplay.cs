using MiniKube.ControlPlane.Scheduler.Profiles;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Scheduler.Tests;
using MiniKube.Twins.Tests.Common;
using MiniKube.Twins.Tests.Scheduler.Answers;

namespace MiniKube.Twins.Tests.Scheduler.Replaying;

/// <summary>Compares which configurations are accepted.</summary>
internal static class ConfigurationReplay
{
    private const string Head = "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n";

    /// <summary>Each line of the file is one configuration. A comment after it names a known difference.</summary>
    public static IEnumerable<string> Texts() =>
        File.ReadLines(Path.Combine(TwinFiles.Folder, "Scheduler", "configurations.txt")).Select(line => Head + line);

    /// <summary>The differences that are not listed.</summary>
    public static IEnumerable<string> Differences(IEnumerable<RecordedConfiguration> recorded)
    {
        foreach (var (text, written) in recorded)
        {
            var refusal = WhyRefused(text);
            var isListed = text.Split(" # ") is [_, var name] && KnownDifference.IsListed("scheduler", name);
            if (written is null && refusal is null && !isListed) yield return $"only the original refuses {text[Head.Length..]}";
            if (written is not null && (refusal ?? WhyRefused(written)) is { } why)
                yield return $"only ours refuses {text[Head.Length..]}, or its completed form: {why}";
        }
    }

    private static string? WhyRefused(string text)
    {
        try
        {
            new World(ConfigurationReader.Read(new StringReader(text))).Dispose();
            return null;
        }
        catch (ConfigurationException e)
        {
            return e.Message;
        }
    }
}
