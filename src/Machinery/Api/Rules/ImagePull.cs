using System.Text.RegularExpressions;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>When an image is pulled if its container or volume does not say.</summary>
public static partial class ImagePull
{
    private const int MaxPathLength = 255;

    /// <summary>Allows for the longest host, path, tag and digest.</summary>
    private const int MaxLength = 1024;

    /// <summary><c>Always</c> for the tag <c>latest</c>, which is implied if there is neither a tag nor a digest. Otherwise
    /// <c>IfNotPresent</c>, also for a text that is not an image reference, such as the placeholder <c>IMAGE_NAME</c>.</summary>
    public static string DefaultPolicy(string? image) =>
        image is { Length: > 0 and <= MaxLength } && !ImageId().IsMatch(image)
        && Reference().Match(WithRegistry(image)) is { Success: true, Groups: var parts }
        && parts["path"].Length <= MaxPathLength
        && (parts["tag"].Success ? parts["tag"].ValueSpan is "latest" : !parts["digest"].Success)
            ? "Always"
            : "IfNotPresent";

    /// <summary>The first part of a name is a registry only if it looks like a host. The others are names on Docker Hub.</summary>
    public static string WithRegistry(string image) => image.Split('/', 2) switch
    {
        ["docker.io" or "index.docker.io", var path] => path.Contains('/') ? $"docker.io/{path}" : $"docker.io/library/{path}",
        [var host, _] => host == "localhost" || host.Any(c => c is '.' or ':' || char.IsUpper(c)) ? image : $"docker.io/{image}",
        _ => $"docker.io/library/{image}",
    };

    [GeneratedRegex(@"^[a-f0-9]{64}\z")]
    private static partial Regex ImageId();

    [GeneratedRegex("""
        ^ (([a-zA-Z0-9]+ ((\. | -+) [a-zA-Z0-9]+)* | \[ [a-fA-F0-9:]+ \]) (: [0-9]+)? /)?
        (?<path> [a-z0-9]+ (([./] | __? | -+) [a-z0-9]+)*)
        (: (?<tag> [a-zA-Z0-9_] [a-zA-Z0-9_.-]{0,127}))?
        (@ (?<digest> sha256:[a-f0-9]{64} | sha384:[a-f0-9]{96} | sha512:[a-f0-9]{128}))? \z
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Reference();
}
