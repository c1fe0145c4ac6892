using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Metrics;
using static MiniKube.ControlPlane.ApiServer.Configuration.ConfigurationFile;

namespace MiniKube.ControlPlane.ApiServer.Audit;

/// <summary>Records the stages of the requests that the policy selects. A server without a policy has no auditor.</summary>
public sealed class Auditor : IDisposable
{
    public const string IdHeader = "Audit-Id";

    private const int MaxIdLength = 128;

    private static readonly UserInfo Nobody = new() { Name = "" };
    private static readonly BatchSettings LogBatches = new(10_000, 400, TimeSpan.Zero, TimeSpan.FromMilliseconds(100));

    private readonly List<IAuditBackend> _backends = [];
    private readonly Instruments _instruments;
    private readonly Func<IAuditBacklog>? _backlog;
    private readonly AuditPolicy _policy;
    private readonly AuditFile? _file;
    private readonly Counter _events;
    private readonly Counter _rejected;

    /// <param name="backlog">Creates the limit of each blocking backend.</param>
    /// <exception cref="IOException">A flag or a file has a mistake.</exception>
    public Auditor(AuditOptions options, Instruments instruments, Func<IAuditBacklog>? backlog = null)
    {
        Validate(options);
        (_instruments, _backlog) = (instruments, backlog);
        _policy = AuditPolicy.Load(options.PolicyFile);
        _events =
            instruments.Metrics.Counter("apiserver_audit_event_total", "Counter of audit events generated and sent to the audit backend.");
        _rejected = instruments.Metrics.Counter("apiserver_audit_requests_rejected_total",
            "Counter of apiserver requests rejected due to an error in audit logging backend.");
        if (options.WebhookConfigFile.Length > 0)
        {
            ConfiguredServer server = WebhookKubeconfig.Load("audit-webhook-config-file", options.WebhookConfigFile, instruments.Time);
            var batches = new BatchSettings(options.WebhookBufferSize, options.WebhookBatchSize, options.WebhookBatchWait,
                options.WebhookInitialBackoff);
            Add("webhook", new AuditWebhook(server), options.WebhookMode, batches);
        }
        if (options.LogPath.Length > 0) Add("log", _file = new AuditFile(options, instruments.Time), options.LogMode, LogBatches);
    }

    /// <summary>The id that the client has chosen, or a new one.</summary>
    public static string IdOf(HttpRequest request) =>
        request.Headers[IdHeader] is [{ Length: > 0 and <= MaxIdLength } id] && !id.AsSpan().ContainsAnyExceptInRange('!', '~')
            ? id
            : Guid.NewGuid().ToString("D");

    /// <summary>Sends batches until it is cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => _backends
        .Aggregate(new LoopGroup(_instruments.Time), (loops, backend) => loops.AddTask("audit backend", backend.RunAsync))
        .RunAsync(cancellationToken);

    /// <summary>To be called when the user is known, before impersonation.</summary>
    /// <param name="isAnswered">Health checks are answered first, and cannot be refused any more.</param>
    /// <exception cref="StatusException">429: too many events of the user are waiting; 500: the mode is blocking-strict, and the event
    /// was not written.</exception>
    public async ValueTask BeginAsync(HttpContext http, RequestTrace trace, UserInfo user, bool isAnswered = false)
    {
        if (Select(http, trace, user) is not { } request) return;
        string? refusal = _backends.Select(backend => backend.RefusalFor(user)).FirstOrDefault(reason => reason is not null);
        request.IsAdmitted = refusal is null;
        if (refusal is not null && !isAnswered) throw ApiErrors.TooManyRequests(refusal);
        if (!await RecordAsync(http, request, AuditStage.RequestReceived) && !isAnswered)
        {
            _rejected.Increment();
            throw ApiErrors.InternalError("failed to store audit event");
        }
        if (RequestVerbs.IsLongRunning(request.Attributes.Verb, request.Attributes.Subresource))
            http.Response.OnStarting(() => RecordAsync(http, request, AuditStage.ResponseStarted).AsTask());
    }

    /// <summary>To be called when the response is complete. A request that was not authenticated has one event, as in Kubernetes.</summary>
    /// <param name="error">What the client was told, if the request has failed.</param>
    public async ValueTask EndAsync(HttpContext http, RequestTrace trace, StatusException? error)
    {
        bool hasBegun = trace.IsAudited;
        if ((hasBegun ? AuditedRequest.Of(http) : Select(http, trace, Nobody)) is not { } request) return;
        request.Error = error;
        await RecordAsync(http, request,
            request.HasPanicked ? AuditStage.Panic : hasBegun ? AuditStage.ResponseComplete : AuditStage.ResponseStarted);
    }

    public void Dispose() => _file?.Dispose();

    private static void Validate(AuditOptions o)
    {
        Require(o.PolicyFile.Length > 0, "--audit-policy-file", "is required by the other audit flags");
        Require(o.LogPath.Length + o.WebhookConfigFile.Length > 0, "--audit-policy-file",
            "needs --audit-log-path or --audit-webhook-config-file");
        RequireOneOf(o.LogFormat, "--audit-log-format", "json");
        RequireOneOf(o.LogMode, "--audit-log-mode", AuditOptions.Batch, AuditOptions.Blocking, AuditOptions.BlockingStrict);
        RequireOneOf(o.WebhookMode, "--audit-webhook-mode", AuditOptions.Batch, AuditOptions.Blocking, AuditOptions.BlockingStrict);
        Require(o is { LogMaxAge: >= 0, LogMaxBackups: >= 0, LogMaxSize: >= 0 }, "--audit-log-max*", "can't be a negative number");
        Require(o is { WebhookBufferSize: > 0, WebhookBatchSize: > 0 }, "--audit-webhook-batch-*-size", "must be a positive number");
        Require(o is { WebhookBatchWait.TotalHours: >= 0 and <= 1, WebhookInitialBackoff.TotalHours: >= 0 and <= 1 },
            "--audit-webhook-batch-max-wait and --audit-webhook-initial-backoff", "must be between 0s and 1h");
    }

    private void Add(string plugin, IAuditSink sink, string mode, BatchSettings batches)
    {
        var losses = new AuditLosses(plugin, _instruments);
        _backends.Add(mode == AuditOptions.Batch
            ? new BatchingBackend(sink, losses, batches, _instruments.Time)
            : new BlockingBackend(sink, losses, isStrict: mode == AuditOptions.BlockingStrict, _backlog?.Invoke()));
    }

    private AuditedRequest? Select(HttpContext http, RequestTrace trace, UserInfo user)
    {
        trace.IsAudited = true;
        AuthorizationAttributes attributes = RequestAttributes.Of(http.Request, user);
        if (_policy.Decide(attributes) is not { Level: > AuditLevel.None } decision) return null;
        TimeProvider time = _instruments.Time;
        var request = new AuditedRequest(attributes, decision)
        {
            Id = http.Response.Headers[IdHeader].ToString(),
            Received = time.GetUtcNow() - time.GetElapsedTime(trace.Start),
        };
        http.Features.Set(request);
        return request;
    }

    private async ValueTask<bool> RecordAsync(HttpContext http, AuditedRequest request, AuditStage stage)
    {
        if (request.Decision.OmittedStages.Contains(stage)) return true;
        byte[] line = AuditEvent.Write(http, request, stage, _instruments.Time.GetUtcNow());
        _events.Increment();
        bool mayContinue = true;
        foreach (IAuditBackend backend in _backends) mayContinue &= await backend.AddAsync(line, request);
        return mayContinue;
    }
}
