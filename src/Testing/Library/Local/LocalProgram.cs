using MiniKube.Testing.Local;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing;

/// <summary>A program of this machine that takes the place of a workload's container. It gets the pod's service account, arguments,
/// environment and files, and the Services of the pod lead to its ports.</summary>
public sealed record LocalProgram
{
    /// <param name="program">The path of the program, or a name to look for in <c>PATH</c>.</param>
    /// <param name="arguments">They come before the pod's arguments. A flag among them replaces the pod's flag of the same name.</param>
    public LocalProgram(string program, params string[] arguments)
    {
        ArgumentException.ThrowIfNullOrEmpty(program);
        ArgumentNullException.ThrowIfNull(arguments);
        (Program, Arguments) = (program, [.. arguments]);
    }

    /// <summary>The path of the program, or a name to look for in <c>PATH</c>. A relative path starts at the working folder.</summary>
    public string Program { get; }

    /// <summary>The arguments that come before the pod's.</summary>
    public IReadOnlyList<string> Arguments { get; }

    /// <summary>The workload, such as <c>deployment/manager</c>. It can be left out if there is only one.</summary>
    public string? Workload { get; init; }

    /// <summary>The namespace of the workload. By default, all namespaces are searched.</summary>
    public string? Namespace { get; init; }

    /// <summary>The container that the program replaces, if the pod has several.</summary>
    public string? Container { get; init; }

    /// <summary>The working folder. The default is that of this process.</summary>
    public string? WorkingDirectory { get; init; }

    /// <summary>Variables that take precedence over those of the pod and of this process.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();

    /// <summary>Whether the program gets the container's arguments. The default is true.</summary>
    public bool UsePodArguments { get; init; } = true;

    /// <summary>Whether the program uses the network of this machine. By default it has its own ports, and reaches only the API server
    /// and its <see cref="Answers"/>.</summary>
    public bool HostNetwork { get; init; }

    /// <summary>The programs that answer its connections to Services and pods. If several match a call, the first one gets it.
    /// They need Linux namespaces, and cannot be combined with <see cref="HostNetwork"/>.</summary>
    public IReadOnlyList<LocalAnswer> Answers { get; init; } = [];

    /// <summary>Receives each line of the program's standard output and standard error. Lines of its <see cref="Answers"/> begin with
    /// <c>[answer TARGET]</c>.</summary>
    public Action<string>? Output { get; init; }

    /// <summary>Messages name the flags of <c>mk</c> instead of these members.</summary>
    internal bool IsFromCommandLine { get; init; }
}

/// <summary>A program that answers a <see cref="LocalProgram"/>'s connections to a Service or a pod, because simulated pods run no
/// containers. It is started before the local program, once for each run of a search, and is killed with its children at the end.</summary>
public sealed record LocalAnswer
{
    /// <param name="target"><c>[service/|pod/]NAME[.NAMESPACE]:PORT</c>, where <c>*</c> stands for any text, as in <c>pod/db-*:5432</c>.
    /// </param>
    /// <param name="command">A shell command that listens on <c>127.0.0.1:$PORT</c>. It also gets the administrator's <c>KUBECONFIG</c>.
    /// </param>
    /// <exception cref="ArgumentException">The target is malformed, or the command is empty.</exception>
    public LocalAnswer(string target, string command)
    {
        ArgumentNullException.ThrowIfNull(target);
        ArgumentException.ThrowIfNullOrWhiteSpace(command);
        Rule = AnswerTarget.Parse(target) ?? throw new ArgumentException($"\"{target}\" is not {AnswerTarget.Form}.", nameof(target));
        (Target, Command) = (target, command);
    }

    /// <summary>The Services or pods and their port, such as <c>service/db:5432</c>.</summary>
    public string Target { get; }

    /// <summary>The shell command.</summary>
    public string Command { get; }

    internal AnswerRule Rule { get; }
}
