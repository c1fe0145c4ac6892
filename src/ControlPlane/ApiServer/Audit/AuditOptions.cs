using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.ApiServer.Audit;

/// <summary>The audit flags.</summary>
public sealed record AuditOptions
{
    public const string Batch = "batch";
    public const string Blocking = "blocking";
    public const string BlockingStrict = "blocking-strict";

    private const string ModeHelp = "Strategy for sending audit events. Blocking indicates sending events should block server responses. "
        + "With blocking-strict, a request fails if its RequestReceived event cannot be sent. Batch causes the backend to buffer and "
        + "write events asynchronously. Known modes are batch,blocking,blocking-strict.";

    [Flag("audit-policy-file", "Path to the file that defines the audit policy configuration.")]
    public string PolicyFile { get; init; } = "";

    [Flag("audit-log-path", "If set, the requests that the policy selects will be logged to this file. '-' means standard out.")]
    public string LogPath { get; init; } = "";

    [Flag("audit-log-maxsize", "The maximum size in megabytes of the audit log file before it gets rotated. 0 disables rotation.")]
    public int LogMaxSize { get; init; } = 100;

    [Flag("audit-log-maxbackup", "The maximum number of old audit log files to retain. 0 for no limit.")]
    public int LogMaxBackups { get; init; } = 100;

    [Flag("audit-log-maxage",
        "The maximum number of days to retain old audit log files based on the timestamp encoded in their filename. 0 for no limit.")]
    public int LogMaxAge { get; init; } = 366;

    [Flag("audit-log-format", "Format of saved audits. Only json is supported.")]
    public string LogFormat { get; init; } = "json";

    [Flag("audit-log-mode", ModeHelp)]
    public string LogMode { get; init; } = Blocking;

    [Flag("audit-webhook-config-file", "Path to a kubeconfig formatted file that defines the audit webhook configuration.")]
    public string WebhookConfigFile { get; init; } = "";

    [Flag("audit-webhook-mode", ModeHelp)]
    public string WebhookMode { get; init; } = Batch;

    [Flag("audit-webhook-initial-backoff", "The amount of time to wait before retrying the first failed request. Only used in batch mode.")]
    public TimeSpan WebhookInitialBackoff { get; init; } = TimeSpan.FromSeconds(10);

    [Flag("audit-webhook-batch-buffer-size",
        "The size of the buffer to store events before batching and writing. Only used in batch mode.")]
    public int WebhookBufferSize { get; init; } = 10_000;

    [Flag("audit-webhook-batch-max-size", "The maximum size of a batch. Only used in batch mode.")]
    public int WebhookBatchSize { get; init; } = 400;

    [Flag("audit-webhook-batch-max-wait",
        "The amount of time to wait before force writing the batch that hadn't reached the max size. Only used in batch mode.")]
    public TimeSpan WebhookBatchWait { get; init; } = TimeSpan.FromSeconds(30);
}
