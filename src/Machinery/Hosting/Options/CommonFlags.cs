using MiniKube.Machinery.Hosting.Logging;

namespace MiniKube.Machinery.Hosting.Options;

/// <summary>The logging flags of every component.</summary>
public sealed record LoggingFlags
{
    [Flag("v", "Log verbosity: 0 to 3 information, 4 and 5 debug, 6 and more trace.", Shorthand = "v")]
    public int Verbosity { get; init; } = 2;

    [Flag("logging-format", "Log format: text or json.")]
    public LogFormat Format { get; init; } = LogFormat.Text;
}

/// <summary>The flags of components that elect a leader.</summary>
public sealed record LeaderElectionFlags
{
    [Flag("leader-elect", "Start a leader election and work only while this process is the leader.")]
    public bool LeaderElect { get; init; } = true;

    [Flag("leader-elect-lease-duration",
        "How long other candidates wait after the last observed renewal before they try to become the leader.")]
    public TimeSpan LeaseDuration { get; init; } = TimeSpan.FromSeconds(15);

    [Flag("leader-elect-renew-deadline", "How long the leader tries to renew the Lease before it stops leading.")]
    public TimeSpan RenewDeadline { get; init; } = TimeSpan.FromSeconds(10);

    [Flag("leader-elect-retry-period", "How long to wait between attempts to acquire or renew the Lease.")]
    public TimeSpan RetryPeriod { get; init; } = TimeSpan.FromSeconds(2);

    [Flag("leader-elect-lone-lease-duration",
        "While no other candidate waits, the leader takes the Lease for this long, and only reads it between renewals. "
        + "It applies if it is at least twice --leader-elect-lease-duration.")]
    public TimeSpan LoneLeaseDuration { get; init; }

    [Flag("leader-elect-identity", "The name of this process in the Lease, to which a random part is added. The default is the host name.")]
    public string? Identity { get; init; }

    /// <summary>A new identity: the name, an underscore and a random part, so that a restarted process is another candidate.</summary>
    public string NewIdentity() => $"{(string.IsNullOrEmpty(Identity) ? Environment.MachineName : Identity)}_{Guid.NewGuid()}";

    [Flag("leader-elect-resource-namespace", "The namespace of the Lease.")]
    public string ResourceNamespace { get; init; } = "kube-system";
}

/// <summary>The flags of components that serve health and metrics on a port of their own.</summary>
public sealed record SecureServingFlags
{
    [Flag("bind-address", "The address on which to listen.")]
    public string BindAddress { get; init; } = "127.0.0.1";

    [Flag("tls-cert-file", "File with the certificate for HTTPS. A self-signed certificate is generated if none is given.")]
    public string? CertFile { get; init; }

    [Flag("tls-private-key-file", "File with the private key of --tls-cert-file.")]
    public string? KeyFile { get; init; }

    [Flag("client-ca-file", "File with the authorities whose clients may read metrics. If it is not set, everybody who can connect may.")]
    public string? ClientCaFile { get; init; }

    [Flag("tls-min-version", TlsSettings.MinVersionHelp)]
    public string? MinVersion { get; init; }

    [Flag("tls-cipher-suites", TlsSettings.CipherSuitesHelp)]
    public IReadOnlyList<string> CipherSuites { get; init; } = [];

    [Flag("profiling", "Only false is supported.", Hidden = true)]
    public bool Profiling { get; init; }

    /// <summary>One file alone would be ignored, and a self-signed certificate served.</summary>
    /// <exception cref="FlagException">Only one of the two is given.</exception>
    public static void CheckPair(string? certFile, string? keyFile)
    {
        if ((certFile is null) != (keyFile is null))
            throw new FlagException("--tls-cert-file and --tls-private-key-file must be given together");
    }
}
