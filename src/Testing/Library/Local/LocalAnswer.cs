using MiniKube.Testing.Local;

namespace MiniKube.Testing;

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
        Parsed = AnswerTarget.Parse(target) ?? throw new ArgumentException($"\"{target}\" is not {AnswerTarget.Form}.", nameof(target));
        (Target, Command) = (target, command);
    }

    /// <summary>The Services or pods and their port, such as <c>service/db:5432</c>.</summary>
    public string Target { get; }

    /// <summary>The shell command.</summary>
    public string Command { get; }

    internal AnswerTarget Parsed { get; }
}
