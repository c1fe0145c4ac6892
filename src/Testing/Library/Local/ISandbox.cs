using System.Diagnostics;

namespace MiniKube.Testing.Local;

/// <summary>Where the instances of a local program run, one after another.</summary>
internal interface ISandbox : IAsyncDisposable
{
    /// <summary>The running instance is this process or descends from it. Null before the first start.</summary>
    int? ProcessId { get; }

    /// <summary>Returns the exit code when the program and its children have ended. Cancelling kills them.</summary>
    /// <param name="output">Null if the program uses the standard streams of this process.</param>
    /// <exception cref="TestClusterException">The program could not be started.</exception>
    Task<int> RunAsync(ProcessStartInfo command, Action<string>? output, CancellationToken cancellationToken);

    /// <summary>Signals the running instance and its children, if there is one.</summary>
    void Send(StopSignal signal);

    /// <returns>Null if nothing listens on the port.</returns>
    Task<Stream?> ConnectAsync(int port, CancellationToken cancellationToken);
}

/// <summary>The values are the numbers of the signals.</summary>
internal enum StopSignal
{
    Interrupt = 2,
    Kill = 9,
    Terminate = 15,
}
