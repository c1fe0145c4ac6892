using System.Text.Json.Nodes;
using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.ControlPlane.Scheduler.Plugins;
using MiniKube.ControlPlane.Scheduler.Queue;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.Scheduler.Profiles;

/// <summary>Reads a KubeSchedulerConfiguration of kubescheduler.config.k8s.io/v1. Unsupported fields are refused by name.</summary>
public static class ConfigurationReader
{
    private const string ApiVersion = "kubescheduler.config.k8s.io/v1";

    private static readonly string[] RemovedPlugins = ["AzureDiskLimits", "CinderLimits", "EBSLimits", "GCEPDLimits"];

    /// <exception cref="ConfigurationException">The file cannot be read or used.</exception>
    public static SchedulerConfiguration Load(string path)
    {
        try
        {
            using var reader = new StreamReader(path);
            return Read(reader);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or DecodeException)
        {
            throw new ConfigurationException($"failed to load config file {path}: {e.Message}");
        }
    }

    public static SchedulerConfiguration Read(TextReader reader)
    {
        if (YamlDocuments.ParseStrictly(reader.ReadToEnd()) is not JsonObject map)
            throw new ConfigurationException("the configuration is empty");
        var root = new YamlObject(map, "");
        if (root.Text("apiVersion") != ApiVersion || root.Text("kind") != "KubeSchedulerConfiguration")
            throw new ConfigurationException($"expected kind KubeSchedulerConfiguration of {ApiVersion}");
        var queue = new QueueOptions
        {
            InitialBackoff = TimeSpan.FromSeconds(root.Number("podInitialBackoffSeconds") ?? 1),
            MaxBackoff = TimeSpan.FromSeconds(root.Number("podMaxBackoffSeconds") ?? 10),
        };
        if (queue.InitialBackoff <= TimeSpan.Zero || queue.MaxBackoff < queue.InitialBackoff)
            throw new ConfigurationException(
                "podMaxBackoffSeconds must be at least podInitialBackoffSeconds, and both must be greater than zero");
        var profiles = root.List("profiles").Select(ReadProfile).ToList();
        var twice = profiles.GroupBy(p => p.SchedulerName).FirstOrDefault(g => g.Count() > 1);
        if (twice is not null) throw new ConfigurationException($"duplicate profile with scheduler name \"{twice.Key}\"");

        // These change no decision. There are no endpoints for profiling, and a standby always keeps its cache up to date.
        _ = root.Truth("enableProfiling");
        _ = root.Truth("enableContentionProfiling");
        _ = root.Truth("delayCacheUntilActive");
        var extenders = ExtenderConfiguration.ReadAll(root.List("extenders"));
        var configuration = new SchedulerConfiguration
        {
            Profiles = [.. profiles.DefaultIfEmpty(new()).Select(profile => WithIgnoredResources(profile, extenders))],
            Extenders = extenders,
            Queue = queue,
            PercentageOfNodesToScore = ReadPercentage(root) ?? 0,
            Parallelism = ReadParallelism(root),
            Process = ProcessSettings.Read(root.Object("clientConnection"), root.Object("leaderElection")),
        };
        root.RefuseOthers();
        return configuration;
    }

    /// <summary>As in Kubernetes, the resources that extenders want ignored replace the profile's <c>ignoredResources</c>.</summary>
    private static ProfileConfiguration WithIgnoredResources(ProfileConfiguration profile, List<ExtenderConfiguration> extenders)
    {
        var ignored = extenders.SelectMany(e => e.ManagedResources).Where(r => r.IgnoredByScheduler).Select(r => r.Name).ToHashSet();
        if (ignored.Count == 0) return profile;
        var arguments = profile.Arguments.ToDictionary();
        var fit = (FitArguments)arguments.GetValueOrDefault(NodeResourcesFit.PluginName, FitArguments.Default);
        arguments[NodeResourcesFit.PluginName] = fit with { Ignored = ignored };
        return profile with { Arguments = arguments };
    }

    private static int ReadParallelism(YamlObject root)
    {
        var parallelism = root.Number("parallelism") ?? new SchedulerConfiguration().Parallelism;
        return parallelism > 0
            ? parallelism
            : throw new ConfigurationException($"parallelism: {parallelism} should be an integer value greater than zero");
    }

    private static int? ReadPercentage(YamlObject parent)
    {
        var percentage = parent.Number("percentageOfNodesToScore");
        return percentage is null or (>= 0 and <= 100)
            ? percentage
            : throw new ConfigurationException($"percentageOfNodesToScore: {percentage} is not in the range 0-100");
    }

    private static ProfileConfiguration ReadProfile(YamlObject profile)
    {
        var plugins = new Dictionary<string, PluginSet>(StringComparer.Ordinal);
        if (profile.Object("plugins") is { } points)
        {
            foreach (var point in points.Keys)
            {
                if (!ProfileBuilder.Points.Contains(point)) throw new ConfigurationException($"unknown extension point \"{point}\"");
                plugins[point] = ReadSet(points.Object(point));
            }
        }

        // Unlike Kubernetes, one of several profiles may leave out its name.
        var read = new ProfileConfiguration
        {
            SchedulerName = profile.Text("schedulerName") ?? ProfileConfiguration.DefaultName,
            PercentageOfNodesToScore = ReadPercentage(profile),
            Plugins = plugins,
            Arguments = ReadArguments(profile.List("pluginConfig")),
        };
        profile.RefuseOthers();
        return read;
    }

    private static PluginSet ReadSet(YamlObject? set)
    {
        if (set is null) return PluginSet.Empty;
        var enabled = set.List("enabled").Select(ReadPlugin).Select(plugin => plugin with { Name = Known(plugin.Name) }).ToList();
        var disabled = set.List("disabled").Select(entry => ReadPlugin(entry).Name).ToHashSet(StringComparer.Ordinal);
        set.RefuseOthers();
        return new PluginSet(enabled, disabled);
    }

    private static EnabledPlugin ReadPlugin(YamlObject entry)
    {
        var plugin = new EnabledPlugin(entry.Text("name") ?? "", entry.Number("weight"));
        entry.RefuseOthers();
        return plugin.Weight < 0 ? throw new ConfigurationException($"{entry.Path}.weight: must not be negative") : plugin;
    }

    private static string Known(string? name) =>
        PluginRegistry.All.Any(p => p.Name == name) ? name! : throw new ConfigurationException($"plugin \"{name}\" does not exist");

    private static Dictionary<string, object> ReadArguments(IEnumerable<YamlObject> list)
    {
        var arguments = new Dictionary<string, object>(StringComparer.Ordinal);
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var entry in list)
        {
            var name = entry.Text("name") ?? "";
            var args = entry.Object("args");
            entry.RefuseOthers();
            if (!seen.Add(name)) throw new ConfigurationException($"{entry.Path}: Duplicate value: \"{name}\"");
            if (RemovedPlugins.Contains(name))
                throw new ConfigurationException($"{entry.Path}: Invalid value: \"{name}\": was invalid in version \"{ApiVersion}\"");

            // As in Kubernetes, arguments that no plugin reads are ignored.
            if (args is null || PluginRegistry.All.FirstOrDefault(p => p.Name == name)?.ReadArguments is not { } read) continue;
            args.Expect("apiVersion", ApiVersion);
            args.Expect("kind", $"{name}Args");
            arguments[name] = read(args);
            args.RefuseOthers();
        }

        return arguments;
    }
}
