using System.Diagnostics;
using Databases;

Trace.Listeners.Add(new ConsoleTraceListener(useErrorStream: true));

// Without KUBECONFIG, this uses ~/.kube/config, or the service account of its pod.
var kubeconfig = Environment.GetEnvironmentVariable("KUBECONFIG");
var @operator = args.Contains("--fixed") ? new FixedDatabaseOperator(kubeconfig) : new DatabaseOperator(kubeconfig);
var running = @operator.RunAsync(CancellationToken.None);
if (args.Contains("--webhook")) running = await Task.WhenAny(running, Webhook.RunAsync());
await running;
