using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.ControlPlane.Store.Backups.S3;

/// <summary>A place in a bucket: <c>s3://BUCKET/PREFIX</c>.</summary>
/// <param name="Prefix">Empty, or ends with a slash.</param>
internal sealed partial record BucketAddress(string Bucket, string Prefix)
{
    public const string Scheme = "s3://";

    /// <summary>Says what is expected, and not what was given: a URL may contain credentials by mistake.</summary>
    public const string Expected =
        "must have the form s3://BUCKET or s3://BUCKET/PREFIX, with letters, digits and the characters . _ - in the names";

    /// <summary>Null if the URL is not valid.</summary>
    public static BucketAddress? Parse(string url) => Form().Match(url.TrimEnd('/') + "/") is { Success: true } match
        ? new BucketAddress(match.Groups["bucket"].Value, match.Groups["prefix"].Value)
        : null;

    public override string ToString() => $"{Scheme}{Bucket}/{Prefix}".TrimEnd('/');

    [GeneratedRegex(@"\As3://(?<bucket>[A-Za-z0-9][A-Za-z0-9._-]{1,254})/(?<prefix>(?:(?!\.\.?/)[A-Za-z0-9._-]+/)*)\z")]
    private static partial Regex Form();
}

/// <summary>The file of <c>--backup-s3-config</c>. Not a record, whose text form would contain the secret.</summary>
internal sealed class BucketSettings
{
    /// <summary>The URL of the server; null for Amazon S3.</summary>
    public string? Endpoint { get; init; }

    public string? Region { get; init; }

    public string? AccessKeyId { get; init; }

    public string? SecretAccessKey { get; init; }

    /// <summary>Part of temporary credentials.</summary>
    public string? SessionToken { get; init; }

    /// <summary>The server's authorities in PEM; null for those of the machine.</summary>
    public string? CertificateAuthority { get; init; }

    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="InvalidDataException">It is not valid. The message quotes none of its values.</exception>
    public static BucketSettings Load(string file)
    {
        if (file.Length == 0) throw new InvalidDataException("--backup-s3-config is required for an s3:// URL");
        try
        {
            var settings = YamlDocuments.ParseStrictly(File.ReadAllText(file)).Deserialize(BucketJson.Default.BucketSettings)
                ?? new BucketSettings();
            return settings.Problem() is { } problem ? throw new InvalidDataException($"{file}: {problem}") : settings;
        }
        catch (Exception e) when (e is JsonException or DecodeException)
        {
            throw new InvalidDataException($"{file}: expected a JSON or YAML object with the strings endpoint, region, "
                + "accessKeyId, secretAccessKey, sessionToken and certificateAuthority, and no other fields");
        }
    }

    private string? Problem()
    {
        if (string.IsNullOrEmpty(AccessKeyId) || string.IsNullOrEmpty(SecretAccessKey))
            return "accessKeyId and secretAccessKey are required";
        if (!$"{AccessKeyId}{SessionToken}".All(c => c is > ' ' and <= '~'))
            return "accessKeyId and sessionToken must consist of visible ASCII characters";
        if (Region is not null && (Region.Length == 0 || !Region.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_')))
            return "the region must be a name such as us-east-1";
        return Endpoint is null
            || (Uri.TryCreate(Endpoint, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", UserInfo: "", Query: "" })
            ? null
            : "the endpoint must be a URL such as https://s3.example.com:9000, without credentials";
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(BucketSettings))]
internal sealed partial class BucketJson : JsonSerializerContext;
