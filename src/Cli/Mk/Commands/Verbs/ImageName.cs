using System.Text.RegularExpressions;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary>The image names that kubectl accepts: an optional registry, a repository in lower case, an optional tag and an optional
/// digest. The server accepts any text.</summary>
internal static partial class ImageName
{
    public static bool IsValid(string image) => Reference().IsMatch(image);

    [GeneratedRegex("""
        ^ (([a-zA-Z0-9]+ ((\. | -+) [a-zA-Z0-9]+)* | \[ [a-fA-F0-9:]+ \]) (: [0-9]+)? /)?
        [a-z0-9]+ ((\. | __? | -+ | /) [a-z0-9]+)*
        (: [a-zA-Z0-9_] [a-zA-Z0-9_.-]{0,127})?
        (@ [a-zA-Z] [a-zA-Z0-9+._-]* : [a-fA-F0-9]{32,})? \z
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Reference();
}
