namespace MiniKube.Node.Kubelet.Probes;

public enum ProbeKind
{
    Startup,
    Readiness,
    Liveness,
}

public enum ProbeVerdict
{
    /// <summary>The probe itself could not be run; counts for nothing.</summary>
    Unknown,
    Success,
    Failure,
}

/// <summary>One run of a probe.</summary>
public sealed record ProbeOutcome(ProbeVerdict Verdict, string Output)
{
    /// <summary>A warning about a successful probe, such as a redirect that was not followed.</summary>
    public string? Warning { get; init; }

    /// <summary>Whether an HTTP server has responded, although with an error status or a broken body.</summary>
    public bool HasResponse { get; init; }

    /// <summary>Whether the server has answered an HTTPS request in plain HTTP.</summary>
    public bool IsPlainHttp { get; init; }

    /// <summary>For a command that has exited with another code than 0: the code and its standard error.</summary>
    public string? ExitError { get; init; }

    public static ProbeOutcome Success(string output = "") => new(ProbeVerdict.Success, output);

    public static ProbeOutcome Failure(string output) => new(ProbeVerdict.Failure, output);

    public static ProbeOutcome Unknown(string output) => new(ProbeVerdict.Unknown, output);
}
