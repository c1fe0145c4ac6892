using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.FlowControl;

namespace MiniKube.ControlPlane.ApiServer.FlowControl;

/// <summary>Writes into each flow schema whether its priority level exists.</summary>
public sealed class FlowStatus(IObjectReader objects, IObjectWriter writer, TimeProvider time, ILogger log)
{
    public const string Dangling = "Dangling";
    private const string Manager = "api-priority-and-fairness-config-consumer-v1";
    private readonly Lock _gate = new();
    private List<(string Schema, string Level, bool Exists)> _wrong = [];
    private bool _writing;

    /// <summary>Starts writing what is wrong in the stored objects. It does not wait, because requests do. Each write is a change that is
    /// reported again, so only the last report is kept while one is being written.</summary>
    public void Report(IEnumerable<FlowSchema> schemas, Func<string, bool> levelExists)
    {
        List<(string Schema, string Level, bool Exists)> wrong = [];
        foreach (FlowSchema schema in schemas.Where(s => s.Uid.Length > 0))
        {
            string level = schema.Spec?.PriorityLevelConfiguration?.Name ?? "";
            bool exists = levelExists(level);
            if (schema.Status?.Conditions?.FirstOrDefault(c => c.Type == Dangling)?.Status != (exists ? "False" : "True"))
                wrong.Add((schema.Name, level, exists));
        }
        lock (_gate)
        {
            _wrong = wrong;
            if (_writing || wrong.Count == 0)
                return;
            _writing = true;
        }
        using (ExecutionContext.SuppressFlow()) // the writes must not be traced as a part of the request that noticed the change
            _ = Task.Run(WriteAsync);
    }

    private async Task WriteAsync()
    {
        while (Take() is { Count: > 0 } wrong)
            foreach ((string schema, string level, bool exists) in wrong)
                await WriteAsync(schema, level, exists);
    }

    private List<(string Schema, string Level, bool Exists)> Take()
    {
        lock (_gate)
        {
            List<(string Schema, string Level, bool Exists)> wrong = _wrong;
            _wrong = [];
            _writing = wrong.Count > 0;
            return wrong;
        }
    }

    private async Task WriteAsync(string schema, string level, bool exists)
    {
        try
        {
            await writer.ApplyStatusAsync(objects.Resource(FlowConfiguration.Group, "flowschemas"), Configuration(schema, level, exists),
                Manager, CancellationToken.None);
        }
        catch (Exception e)
        {
            // The next change of the configuration reports again.
            ApiLog.FlowStatusFailed(log, e.Message);
        }
    }

    private ApiObject Configuration(string schema, string level, bool exists)
    {
        var condition = new FlowSchemaCondition
        {
            Type = Dangling,
            Status = exists ? "False" : "True",
            Reason = exists ? "Found" : "NotFound",
            Message = $"This FlowSchema references the PriorityLevelConfiguration object named \"{level}\" "
                + (exists ? "and it exists" : "but there is no such object"),
            LastTransitionTime = new Time(time.GetUtcNow()),
        };
        return ApiObject.Of(new FlowSchema
        {
            ApiVersion = $"{FlowConfiguration.Group}/v1",
            Kind = nameof(FlowSchema),
            Metadata = new ObjectMeta { Name = schema },
            Status = new FlowSchemaStatus { Conditions = [condition] },
        });
    }
}
