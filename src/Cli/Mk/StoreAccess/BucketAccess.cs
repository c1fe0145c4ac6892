using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Cli.Mk.StoreAccess;

/// <summary>How to reach an S3 server: the file of mk-store's <c>--backup-s3-config</c>. Not a record, whose text form would contain the
/// secret.</summary>
public sealed class BucketAccess
{
    public string? Endpoint { get; init; }

    public string? Region { get; init; }

    public string? AccessKeyId { get; init; }

    public string? SecretAccessKey { get; init; }

    public string? SessionToken { get; init; }

    /// <summary>The PEM text and not a path, because other machines get a copy of the file.</summary>
    public string? CertificateAuthority { get; init; }

    public static string FileOf(ClusterPaths paths) => paths.PkiFile("backup-s3.json");

    /// <summary>Writes it into the state folder, whose <c>pki</c> must exist.</summary>
    public void Save(ClusterPaths paths) => Save(FileOf(paths));

    /// <summary>Null if the state folder has none, or this user may not look.</summary>
    internal static BucketAccess? Load(ClusterPaths paths)
    {
        try
        {
            var file = FileOf(paths);
            return File.Exists(file) ? JsonSerializer.Deserialize(File.ReadAllText(file), BucketJson.Default.BucketAccess) : null;
        }
        catch (JsonException e)
        {
            throw new CommandException($"{FileOf(paths)} is damaged in line {e.LineNumber + 1}");
        }
    }

    /// <summary>Reads the profile <c>default</c> of AWS's credentials file, or lines such as <c>AWS_ACCESS_KEY_ID=…</c>.</summary>
    /// <returns>The values by the names of their environment variables.</returns>
    internal static Dictionary<string, string> ParseCredentials(string text)
    {
        var (values, section) = (new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase), "[default]");
        foreach (var line in text.Split('\n', StringSplitOptions.TrimEntries))
        {
            if (line.StartsWith('[')) section = line;
            else if (section == "[default]" && line.Split('=', 2, StringSplitOptions.TrimEntries) is [var name, var value])
                values[name.Replace("export ", "", StringComparison.Ordinal)] = value.Trim('"', '\'');
        }

        return values;
    }

    /// <summary>Runs a command of mk-store with these settings, which it gets in a private file.</summary>
    internal async Task<ToolResult> RunAsync(IEnumerable<string> arguments, CancellationToken cancellationToken)
    {
        var folder = Directory.CreateTempSubdirectory("mk-s3-");
        try
        {
            var file = Path.Combine(folder.FullName, "config.json");
            Save(file);
            var result = await StoreProgram.CallAsync([.. arguments, $"--backup-s3-config={file}"], cancellationToken);
            return result with { Error = result.Error.Replace($"{file}: ", "", StringComparison.Ordinal) };
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private void Save(string file) =>
        PemFiles.WritePrivate(file, JsonSerializer.Serialize(this, BucketJson.Default.BucketAccess) + "\n");
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, WriteIndented = true, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(BucketAccess))]
internal sealed partial class BucketJson : JsonSerializerContext;
