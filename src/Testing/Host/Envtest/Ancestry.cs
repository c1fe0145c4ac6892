using System.Globalization;

namespace MiniKube.Testing.Host.Envtest;

internal enum SuiteState
{
    Running,
    Ended,

    /// <summary>No suite owns the server. For example, a shell has started it in the background, and has exited.</summary>
    Detached,
}

/// <summary>The processes from a server up to its suite, which is the nearest Go test binary (<c>*.test</c>) among its ancestors.
/// If there is none, the suite is the nearest ancestor that is not a shell or a similar launcher.</summary>
/// <remarks>A process has ended when its child has a new parent. This also holds for a zombie and for an id that is used again. Unlike
/// Linux's parent-death signal, it does not depend on the thread that started the child.</remarks>
internal sealed class Ancestry
{
    private const int MaxDepth = 16;

    private static readonly string[] Launchers =
        ["sh", "ash", "bash", "busybox", "csh", "dash", "fish", "ksh", "mksh", "nu", "pwsh", "tcsh", "zsh", "setsid", "sudo", "timeout"];

    private readonly Func<int, ProcessEntry?> _find;

    /// <summary>The server first and the suite last. Empty if there is no suite.</summary>
    private readonly List<int> _chain;

    /// <param name="firstParent"><c>ID:PROGRAM</c>, as the script saw it. The parent may have ended while the server started.</param>
    public Ancestry(int server, string? firstParent, Func<int, ProcessEntry?> find)
    {
        _find = find;
        var (id, program) = firstParent?.Split(':', 2) is [var number, { Length: > 0 } name]
            && int.TryParse(number, CultureInfo.InvariantCulture, out var first) ? (first, name) : ParentOf(server);
        List<(int Id, string Program)> ancestors = [];
        for (; id > 1 && !string.IsNullOrEmpty(program) && ancestors.Count < MaxDepth; (id, program) = ParentOf(id))
            ancestors.Add((id, Path.GetFileName(program).TrimStart('-')));
        var suite = ancestors.FindIndex(process => process.Program.EndsWith(".test", StringComparison.Ordinal));
        if (suite < 0) suite = ancestors.FindIndex(process => !Launchers.Contains(process.Program));
        _chain = suite < 0 ? [] : [server, .. ancestors.Take(suite + 1).Select(process => process.Id)];
    }

    /// <summary>A launcher that waits for the server outlives the suite. A launcher that exits has left the server in the background.
    /// </summary>
    public SuiteState Check()
    {
        if (_chain.Count == 0) return SuiteState.Detached;
        for (var i = 1; i < _chain.Count; i++)
        {
            if (_find(_chain[i - 1]) is { } child && child.Parent != _chain[i])
                return i == _chain.Count - 1 ? SuiteState.Ended : SuiteState.Detached;
        }

        return SuiteState.Running;
    }

    private (int Id, string? Program) ParentOf(int id) => _find(id) is { } entry ? (entry.Parent, _find(entry.Parent)?.Program) : (0, null);
}
