using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Cli.Mk.Mysteries;

/// <summary>The record of the running mystery, <c>mystery/state.json</c> in the state folder. It is on disk before anything is broken,
/// and is deleted after everything is restored.</summary>
internal sealed record MysteryState(string Name, int Seed, Cast Cast, DateTimeOffset Started)
{
    /// <summary>False while the mystery is being started or ended, and after either was interrupted.</summary>
    public bool IsPlayable { get; init; }

    /// <summary>How many hints have been shown.</summary>
    public int Hints { get; init; }

    public bool IsSolved { get; init; }

    public bool IsRevealed { get; init; }

    /// <summary>Why the last check has failed.</summary>
    public string? Reason { get; init; }

    /// <summary>Holds the record, and copies of the files that the mystery changes.</summary>
    public static string Folder(ClusterPaths paths) => Path.Combine(paths.Root, "mystery");

    public static bool Exists(ClusterPaths paths) => File.Exists(FileOf(paths));

    /// <summary>Whether a mystery runs whose cause the user does not know yet.</summary>
    public static bool IsUnsolved(ClusterPaths paths) => Find(paths) is { IsSolved: false, IsRevealed: false };

    /// <returns>Null if there is no record, or if it is damaged.</returns>
    public static MysteryState? Find(ClusterPaths paths)
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllText(FileOf(paths)), MysteryJson.Default.MysteryState) is { Hints: >= 0 } state
                && MysteryCatalogue.All.Any(m => m.Name == state.Name) && state.Cast.Stores.Count > 0 ? state : null;
        }
        catch (Exception e) when (e is JsonException or FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    /// <exception cref="CommandException">No mystery can be played.</exception>
    public static MysteryState Require(ClusterPaths paths) => Find(paths) switch
    {
        { IsPlayable: true } state => state,
        not null => throw new CommandException("the mystery has not fully started or ended; if that was interrupted, run `mk mystery end`"),
        _ when Exists(paths) => throw new CommandException($"{FileOf(paths)} is damaged; run `mk mystery end`"),
        _ => throw new CommandException("no mystery is running; start one with `mk mystery start`"),
    };

    public static void Delete(ClusterPaths paths)
    {
        if (!Directory.Exists(Folder(paths))) return;
        // The record goes first, so that an interruption cannot leave it without its copies.
        File.Delete(FileOf(paths));
        Directory.Delete(Folder(paths), recursive: true);
    }

    /// <summary>Replaces the record atomically. Everyone can read it, because <c>mk doctor</c> needs no root.</summary>
    public MysteryState Save(ClusterPaths paths)
    {
        Directory.CreateDirectory(Folder(paths));
        PemFiles.WritePublic(FileOf(paths), JsonSerializer.Serialize(this, MysteryJson.Default.MysteryState) + "\n");
        return this;
    }

    private static string FileOf(ClusterPaths paths) => Path.Combine(Folder(paths), "state.json");
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(MysteryState))]
[JsonSerializable(typeof(MysteryView))]
[JsonSerializable(typeof(List<ListedMystery>))]
internal sealed partial class MysteryJson : JsonSerializerContext;
