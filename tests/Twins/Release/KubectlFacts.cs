using System.Diagnostics;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Twins.Tests.Release;

/// <summary>The commands of kubectl and their long flags. Its source adds many flags in shared functions, so the program is asked.
/// </summary>
internal static partial class KubectlFacts
{
    /// <summary>One fact for each flag of a command. The flags that all commands take belong to the command <c>kubectl</c>.</summary>
    public static IEnumerable<string> Read(string program) =>
        Flags(program, ["options"]).Select(flag => $"kubectl: {flag}").Concat(Below(program, []));

    /// <summary>The same facts from the rows of mk's <c>kubectl.txt</c>.</summary>
    public static IEnumerable<string> OfList(IEnumerable<string> rows) =>
        from row in rows
        where !row.StartsWith('#')
        let command = string.Join(' ', row.Split(':')[0].Split(' ').Select(names => names.Split('|')[0]))
        from flag in row.Split(':')[1].Split(' ')
        where flag.StartsWith("--", StringComparison.Ordinal) && flag != "--record" // the help hides this deprecated flag
        select $"{(command == "kubectl" ? "" : "kubectl ")}{command}: {flag.TrimEnd('=')}";

    private static IEnumerable<string> Below(string program, string[] parent)
    {
        foreach (var name in Subcommands(program, parent))
        {
            string[] command = [.. parent, name];
            foreach (var flag in Flags(program, [.. command, "--help"]))
                yield return $"kubectl {string.Join(' ', command)}: {flag}";

            foreach (var fact in Below(program, command))
                yield return fact;
        }
    }

    /// <summary>Among the completions of a word, only commands come with a description.</summary>
    private static IEnumerable<string> Subcommands(string program, string[] command) => Run(program, ["__complete", .. command, ""])
        .Split('\n')
        .Where(line => line.Contains('\t') && !line.StartsWith('-'))
        .Select(line => line.Split('\t')[0])
        .Where(name => name is not ("help" or "completion" or "options"));

    private static IEnumerable<string> Flags(string program, string[] help) =>
        Flag().Matches(Run(program, help)).Select(flag => flag.Groups["name"].Value);

    /// <summary>With these variables, kubectl finds no server and no plugin.</summary>
    private static string Run(string program, string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            Environment = { ["KUBECONFIG"] = "/dev/null", ["KUBERNETES_MASTER"] = "unknown://none", ["PATH"] = "" },
        };
        return Programs.Run(start, timeout: null).Output;
    }

    [GeneratedRegex(@"^    (-\w, )?(?<name>--[\w-]+)=.*:$", RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex Flag();
}
