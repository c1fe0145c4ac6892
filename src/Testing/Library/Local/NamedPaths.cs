using System.Runtime.InteropServices;

namespace MiniKube.Testing.Local;

/// <summary>Finds the paths of the machine that a local program uses, so that its sandbox can show them inside a volume.</summary>
internal static class NamedPaths
{
    /// <summary>The requests that name them to the sandbox.</summary>
    /// <param name="file">The full path of the program.</param>
    public static IEnumerable<string[]> Of(LocalProgram program, string file)
    {
        var folder = ProgramFile.WorkingFolder(program);
        var variables = PodCommand.InheritedVariables();
        foreach (var (name, value) in program.Environment) variables[name] = value;
        // The shell's earlier folder and its last command say nothing about the program.
        var values = variables.Where(variable => variable.Key is not ("OLDPWD" or "_")).Select(variable => variable.Value);
        string[] needed =
        [
            .. ProgramFile.Interpreters(file, variables.GetValueOrDefault("PATH")), .. Script(program, folder),
            File.Exists($"{file}.runtimeconfig.json") ? RuntimeEnvironment.GetRuntimeDirectory() : file,
        ];
        return
        [
            ["program", file], .. Requests("folder", [folder]), .. Requests("need", needed),
            .. Requests("home", variables.GetValueOrDefault("HOME") is ['/', ..] home ? [home] : []),
            .. Requests("name", program.Arguments.Concat(values).SelectMany(text => PodCommand.PathsIn(text).Concat(WholePath(text)))),
        ];
    }

    /// <summary>The first argument that names files and is not the value of a long flag, as in <c>python3 op.py</c>, <c>go run ./cmd</c>
    /// or <c>java -cp a.jar:b.jar</c>.</summary>
    private static IEnumerable<string> Script(LocalProgram program, string folder) => program.Arguments
        .Where((word, i) => word is [not '-', ..]
            && (i == 0 || program.Arguments[i - 1] is not ['-', '-', _, ..] flag || flag.Contains('=')))
        .Select(word => word.Split(':', StringSplitOptions.RemoveEmptyEntries).Select(part => Path.Combine(folder, part)))
        .FirstOrDefault(paths => paths.Any(Path.Exists)) ?? [];

    /// <summary>A text that is a path or a list of paths, which may have spaces in them.</summary>
    private static IEnumerable<string> WholePath(string? text) => (text ?? "").Split(':', '=').Where(part => part.StartsWith('/'));

    private static IEnumerable<string[]> Requests(string verb, IEnumerable<string> paths) => paths.Where(Path.Exists)
        .Select(path => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path))).Distinct().Select(path => new[] { verb, path });
}
