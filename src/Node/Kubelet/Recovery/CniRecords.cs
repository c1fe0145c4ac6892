using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MiniKube.Node.Kubelet.Recovery;

/// <summary>What CNI records about sandboxes, without synchronizing it: the results of its calls, and the addresses that the plugin
/// host-local has reserved. All runtimes of a machine share the folder of results, so a file is only removed by the ID in its name.
/// </summary>
/// <param name="configFile">Names the folder of the reservations. Null if the kubelet is not responsible for the network.</param>
public sealed partial class CniRecords(string? configFile, ILogger log, string results = "/var/lib/cni/results")
{
    /// <summary>The runtime cannot tear down a sandbox with a result that it cannot decode, but it can without one.</summary>
    public void RemoveDamagedResults(string sandboxId)
    {
        foreach (var file in ResultsOf(sandboxId).Where(file => Read(file) is null)) Remove("damaged CNI result", file);
    }

    /// <summary>Removes the reservations that no teardown would release, with their results. No sandbox may be running.</summary>
    /// <param name="sandboxIds">All sandboxes of the runtime.</param>
    /// <param name="template">The file from which the configuration is generated, in case that is damaged.</param>
    public void RemoveLeakedAddresses(IReadOnlySet<string> sandboxIds, string? template)
    {
        foreach (var file in configFile is null ? [] : Reservations(Read(configFile) is null ? template : configFile))
        {
            var lines = File.ReadAllLines(file);
            if (lines is [var owner, "eth0"] && sandboxIds.Contains(owner)) continue;
            foreach (var result in lines is [{ Length: 64 } id, ..] ? ResultsOf(id) : []) Remove("stale CNI result", result);
            Remove("leaked address", file);
        }
    }

    /// <returns>Null if the file is missing or damaged.</returns>
    internal static JsonObject? Read(string? file)
    {
        try
        {
            return File.Exists(file) ? JsonNode.Parse(File.ReadAllBytes(file)) as JsonObject : null;
        }
        catch (Exception e) when (e is JsonException or FileNotFoundException)
        {
            return null;
        }
    }

    private IEnumerable<string> ResultsOf(string sandboxId) =>
        FolderListing.Files(results).Where(file => Path.GetFileName(file).Contains($"-{sandboxId}-", StringComparison.Ordinal));

    /// <summary>Without a <c>dataDir</c>, the plugin uses a folder that other runtimes may share.</summary>
    private static IEnumerable<string> Reservations(string? config) =>
        File.Exists(config) && AddressFolder().Match(File.ReadAllText(config)) is { Success: true, Groups: var found }
            ? FolderListing.Files($"{found["folder"]}/{found["network"]}")
                .Where(file => IPAddress.TryParse(Path.GetFileName(file), out _))
            : [];

    [GeneratedRegex("""(?s)"name":\s*"(?<network>[^"]+)".*?"dataDir":\s*"(?<folder>[^"]+)""")]
    private static partial Regex AddressFolder();

    private void Remove(string what, string file)
    {
        File.Delete(file);
        log.CleanedUp(what, file);
    }
}
