using System.Diagnostics;
using MiniKube.Testing.Inputs;

namespace MiniKube.Testing;

/// <summary>How a search starts an operator. It is started for each run, again after a crash, and again if it ends by itself.</summary>
public sealed class TestOperator
{
    private TestOperator(OperatorCode code) => Code = code;

    internal OperatorCode Code { get; }

    /// <summary>Null unless the operator takes the place of a workload.</summary>
    internal LocalProgram? Program => Code is LocalProgram program ? program : null;

    /// <summary>A program that takes the place of a workload's pods in each run. It has their service account, arguments, variables and
    /// files, and serves their webhooks. Apply the operator's whole manifest to the cluster before the search.</summary>
    /// <param name="program">The program, and the workload if the cluster has several.</param>
    public static TestOperator FromLocalProgram(LocalProgram program)
    {
        ArgumentNullException.ThrowIfNull(program);
        return new(program);
    }

    /// <summary>An operator that runs in the process of the test.</summary>
    /// <param name="run">Gets the path of a kubeconfig, and runs a new instance of the operator until the token is cancelled. Instances
    /// must not share state. For a crash, the instance is cut off from the cluster before it is cancelled.</param>
    public static TestOperator InProcess(Func<string, CancellationToken, Task> run)
    {
        ArgumentNullException.ThrowIfNull(run);
        return new(run);
    }

    /// <summary>An operator in any language. It is started with <c>KUBECONFIG</c> set, and is killed with its children for a crash.
    /// </summary>
    /// <param name="program">The path or name of the program.</param>
    /// <param name="arguments">Its arguments.</param>
    public static TestOperator FromCommand(string program, params string[] arguments)
    {
        ArgumentException.ThrowIfNullOrEmpty(program);
        return FromCommand(_ => new ProcessStartInfo(program, arguments));
    }

    /// <summary>An operator in any language that needs more, such as a working folder or a kubeconfig among its arguments.</summary>
    /// <param name="command">Gets the path of the kubeconfig, and returns a new description of the process.</param>
    public static TestOperator FromCommand(Func<string, ProcessStartInfo> command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return new(command);
    }
}
